version: v2
inputs:
  - directory: proto
    types: [spark.connect.SparkConnectService, google.rpc.ErrorInfo]
    exclude_types:
      - spark.connect.MlCommand
      - spark.connect.MlCommandResult
      - spark.connect.MlRelation
      - spark.connect.Fetch
      - spark.connect.StreamingQueryManagerCommand
      - spark.connect.StreamingQueryManagerCommandResult
      - spark.connect.StreamingQueryListenerBusCommand
      - spark.connect.StreamingQueryListenerEvent
      - spark.connect.StreamingQueryListenerEventsResult
      - spark.connect.StreamingForeachFunction
      - spark.connect.GetResourcesCommand
      - spark.connect.GetResourcesCommandResult
      - spark.connect.CreateResourceProfileCommand
      - spark.connect.CreateResourceProfileCommandResult
      - spark.connect.GroupMap
      - spark.connect.CoGroupMap
      - spark.connect.ApplyInPandasWithState
      - spark.connect.PythonUDF
      - spark.connect.JavaUDF
      - spark.connect.CommonInlineUserDefinedTableFunction
      - spark.connect.CommonInlineUserDefinedDataSource
      - spark.connect.MergeIntoTableCommand
      - spark.connect.ExecuteExternalCommand
      - spark.connect.MergeAction
      - spark.connect.Catalog
      - spark.connect.AsOfJoin
      - spark.connect.StatSummary
      - spark.connect.StatDescribe
      - spark.connect.StatCrosstab
      - spark.connect.StatCov
      - spark.connect.StatCorr
      - spark.connect.StatApproxQuantile
      - spark.connect.StatFreqItems
      - spark.connect.StatSampleBy
      - spark.connect.NAFill
      - spark.connect.NADrop
      - spark.connect.NAReplace
      - spark.connect.HtmlString
      - spark.connect.ShowString
plugins:
  - local: protoc-gen-es
    out: generated
    include_imports: true
    opt: [target=js+dts, import_extension=js]
