import { alterConfigs, describeConfigs, replaceConfigs } from "./setting-handlers.ts";
import type { RequestName } from "../../protocol/requests.ts";
import type { Handler } from "../request-context.ts";
import { fetch } from "./fetch-handler.ts";
import * as group from "./group-handlers.ts";
import { produce } from "./produce-handler.ts";
import * as records from "./record-handlers.ts";
import * as tool from "./tool-handlers.ts";
import * as topic from "./topic-handlers.ts";
import * as transaction from "./transaction-handlers.ts";

/** The handler of each request. */
export const handlers: { readonly [N in RequestName]: Handler<N> } = {
  ...{ produce, fetch, listOffsets: records.listOffsets },
  ...{ epochEnd: records.epochEnd, deleteRecords: records.deleteRecords },
  ...{ apiVersions: topic.apiVersions, metadata: topic.metadata, describeCluster: topic.describeCluster },
  ...{ createTopics: topic.createTopics, deleteTopics: topic.deleteTopics, createPartitions: topic.createPartitions },
  ...{ describeConfigs, alterConfigs, replaceConfigs },
  ...{ findCoordinator: group.findCoordinator, joinGroup: group.joinGroup, syncGroup: group.syncGroup },
  ...{ heartbeat: group.heartbeat, leaveGroup: group.leaveGroup, describeGroups: group.describeGroups },
  ...{ offsetCommit: group.offsetCommit, offsetFetch: group.offsetFetch, offsetDelete: group.offsetDelete },
  ...{ listGroups: group.listGroups, deleteGroups: group.deleteGroups },
  ...{ initProducer: transaction.initProducer, addPartitions: transaction.addPartitions },
  ...{ addOffsets: transaction.addOffsets, endTransaction: transaction.endTransaction },
  ...{ describeLogDirs: tool.describeLogDirs, describeProducers: tool.describeProducers },
  ...{ describeTransactions: tool.describeTransactions, listTransactions: tool.listTransactions },
  ...{ listReassignments: tool.listNothing, describeQuotas: tool.listNothing },
  ...{ describeAcls: tool.describeAcls, createAcls: tool.createAcls, deleteAcls: tool.deleteAcls },
  commitInTransaction: transaction.commitInTransaction,
};
