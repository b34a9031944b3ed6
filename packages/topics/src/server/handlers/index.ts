import { alterConfigs, describeConfigs, replaceConfigs } from "./setting-handlers.ts";
import type { RequestName } from "../../protocol/requests.ts";
import type { Handler } from "../request-context.ts";
import * as cluster from "./cluster-handlers.ts";
import { consumerHeartbeat, describeConsumerGroups } from "./consumer-group-handlers.ts";
import { fetch } from "./fetch-handler.ts";
import * as group from "./group-handlers.ts";
import { metadata } from "./metadata-handler.ts";
import * as offset from "./offset-handlers.ts";
import { produce } from "./produce-handler.ts";
import * as records from "./record-handlers.ts";
import { saslAuthenticate, saslHandshake } from "./sasl-handlers.ts";
import * as tool from "./tool-handlers.ts";
import * as topic from "./topic-handlers.ts";
import { withTopicIds } from "./topic-ids.ts";
import * as transaction from "./transaction-handlers.ts";

/** The handler of each request. */
export const handlers: { readonly [N in RequestName]: Handler<N> } = {
  ...{
    produce: withTopicIds("produce", produce),
    fetch: withTopicIds("fetch", fetch),
    listOffsets: records.listOffsets,
  },
  ...{ epochEnd: records.epochEnd, deleteRecords: records.deleteRecords },
  ...{ apiVersions: cluster.apiVersions, metadata, describeCluster: cluster.describeCluster },
  ...{ createTopics: topic.createTopics, deleteTopics: topic.deleteTopics, createPartitions: topic.createPartitions },
  ...{ saslHandshake, saslAuthenticate },
  ...{ describeConfigs, alterConfigs, replaceConfigs },
  ...{ findCoordinator: group.findCoordinator, joinGroup: group.joinGroup, syncGroup: group.syncGroup },
  ...{ heartbeat: group.heartbeat, leaveGroup: group.leaveGroup, describeGroups: group.describeGroups },
  ...{
    offsetCommit: withTopicIds("offsetCommit", offset.offsetCommit),
    offsetFetch: offset.offsetFetch,
    offsetDelete: offset.offsetDelete,
  },
  ...{ consumerHeartbeat, describeConsumerGroups },
  ...{ listGroups: group.listGroups, deleteGroups: group.deleteGroups },
  ...{ initProducer: transaction.initProducer, addPartitions: transaction.addPartitions },
  ...{ addOffsets: transaction.addOffsets, endTransaction: transaction.endTransaction },
  ...{ describeLogDirs: tool.describeLogDirs, describeProducers: tool.describeProducers },
  ...{ describeTransactions: tool.describeTransactions, listTransactions: tool.listTransactions },
  ...{ listReassignments: tool.listNothing, describeQuotas: tool.listNothing },
  ...{ describeAcls: tool.describeAcls, createAcls: tool.createAcls, deleteAcls: tool.deleteAcls },
  commitInTransaction: withTopicIds("commitInTransaction", transaction.commitInTransaction),
};
