using System.Text.Json.Nodes;

namespace MiniKube.Mk.Tests;

[Collection(ApiCommandTests.Collection)]
public sealed class RolloutTests : ApiCommandTests
{
    private const string Partitioned = """{"rollingUpdate": {"partition": 1}}""";
    private const string Ready = "'observedGeneration': 2, 'readyReplicas': 3";

    [Theory]
    [InlineData("{}", "'observedGeneration': 1", "Waiting for statefulset spec update to be observed")]
    [InlineData("{}", "'observedGeneration': 2, 'readyReplicas': 1", "Waiting for 2 pods to be ready")]
    [InlineData(Partitioned, Ready, "Waiting for partitioned roll out to finish: 0 out of 2 new pods have been updated")]
    [InlineData(Partitioned, Ready + ", 'updatedReplicas': 2", "partitioned roll out complete: 2 new pods have been updated")]
    [InlineData("{}", Ready + ", 'updateRevision': 'b'", "waiting for statefulset rolling update to complete 0 pods at revision b")]
    [InlineData("{}", Ready + ", 'updateRevision': 'b', 'currentRevision': 'b', 'currentReplicas': 3",
        "statefulset rolling update complete 3 pods at revision b")]
    public async Task The_status_of_a_StatefulSet_is_in_the_words_of_kubectl(string strategy, string status, string expected)
    {
        Serve("StatefulSet", strategy, status.Replace('\'', '"'));
        Assert.Equal((0, expected + "...\n", ""), await RunAsync("rollout", "status", "statefulset/db", "--watch=false"));
    }

    [Theory]
    [InlineData("status", "daemon set \"db\" successfully rolled out\n")]
    [InlineData("restart", "daemonset.apps/db restarted\n")]
    [InlineData("history", "daemonset.apps/db \nREVISION  CHANGE-CAUSE\n1         image 1\n2         image 2\n\n")]
    [InlineData("undo --to-revision=2", "daemonset.apps/db skipped rollback (current template already matches revision 2)\n")]
    public async Task A_DaemonSet_has_rollouts(string command, string expected)
    {
        Serve("DaemonSet");
        Assert.Equal((0, expected, ""), await RunAsync(["rollout", .. command.Split(' '), "daemonset/db"]));
    }

    [Theory]
    [InlineData("StatefulSet")]
    [InlineData("DaemonSet")]
    [InlineData("Deployment")]
    public async Task Undo_restores_the_previous_template(string kind)
    {
        Serve(kind);
        Assert.EndsWith("/db rolled back\n", (await RunAsync("rollout", "undo", kind, "db")).Output, StringComparison.Ordinal);
        var template = JsonNode.Parse(Assert.Single(Changes()).Body)!;
        template = kind == "Deployment" ? template[0]!["value"]! : template["spec"]!["template"]!;
        Assert.Equal("db:1", (string?)template["spec"]!["containers"]![0]!["image"]);
        Assert.Equal(kind == "Deployment" ? null : "replace", (string?)template["$patch"]);
    }

    [Theory]
    [InlineData("StatefulSet", "status", "rollout status is only available for RollingUpdate strategy type")]
    [InlineData("DaemonSet", "status", "rollout status is only available for RollingUpdate strategy type")]
    [InlineData("StatefulSet", "pause", "statefulsets.apps \"db\" pausing is not supported")]
    [InlineData("ReplicaSet", "restart", "replicasets.apps \"db\" restarting is not supported")]
    [InlineData("ReplicaSet", "history", "no history viewer has been implemented for \"ReplicaSet.apps\"")]
    public async Task What_a_kind_does_not_support_is_refused(string kind, string verb, string expected)
    {
        Serve(kind, """{"type": "OnDelete"}""");
        Assert.Equal((1, "", $"error: {expected}\n"), await RunAsync("rollout", verb, kind, "db"));
    }

    [Theory]
    [InlineData("daemonset/db daemonset/db", "daemonset.apps/db restarted\ndaemonset.apps/db restarted\n")]
    [InlineData("daemonset", "daemonset.apps/db restarted\n")]
    public async Task Several_objects_or_a_whole_type_can_be_named(string words, string expected)
    {
        Serve("DaemonSet");
        Assert.Equal((0, expected, ""), await RunAsync(["rollout", "restart", .. words.Split(' ')]));
    }

    [Fact]
    public async Task A_failure_does_not_stop_the_other_objects()
    {
        Serve("DaemonSet");
        const string Refusal = "error: daemonsets.apps \"db\" pausing is not supported\n";
        Assert.Equal((1, "", Refusal + Refusal), await RunAsync("rollout", "pause", "daemonset", "db", "db"));
    }

    [Fact]
    public async Task A_selector_filters_a_type_but_not_a_name()
    {
        Serve("DaemonSet");
        Assert.Equal((0, "daemonset.apps/db restarted\n", ""), await RunAsync("rollout", "restart", "daemonset", "-l", "app=db"));
        Assert.Contains(Api.Requests, r => r.Path.Contains("/daemonsets?labelSelector=app", StringComparison.Ordinal));
        Assert.Equal((1, "", "error: name cannot be provided when a selector is specified\n"),
            await RunAsync("rollout", "restart", "daemonset", "db", "-l", "app=db"));
    }

    [Theory]
    [InlineData("Deployment", "deployment.apps/db Pod Template:\n")]
    [InlineData("DaemonSet", "daemonset.apps/db will roll back to Pod Template:\n")]
    public async Task A_dry_run_of_undo_prints_the_template_and_changes_nothing(string kind, string expected)
    {
        Serve(kind);
        var output = (await RunAsync("rollout", "undo", kind, "db", "--dry-run=client")).Output;
        Assert.StartsWith(expected, output, StringComparison.Ordinal);
        Assert.Contains("db:1", output, StringComparison.Ordinal);
        Assert.EndsWith("\n (dry run)\n", output, StringComparison.Ordinal);
        Assert.Empty(Changes());
    }

    [Fact]
    public async Task A_dry_run_of_undo_on_the_server_is_requested_in_the_query()
    {
        Serve("DaemonSet");
        Assert.Equal((0, "daemonset.apps/db rolled back (server dry run)\n", ""),
            await RunAsync("rollout", "undo", "daemonset/db", "--dry-run=server"));
        Assert.EndsWith("&dryRun=All", Assert.Single(Changes()).Path, StringComparison.Ordinal);
    }

    private void Serve(string kind, string strategy = "{}", string status = "\"observedGeneration\": 2") => ServeKind("apps", kind, new()
    {
        ["db"] = $$"""
            {"metadata": {"name": "db", "namespace": "default", "uid": "db", "generation": 2}, "status": { {{status}} },
             "spec": {"replicas": 3, "updateStrategy": {{strategy}},
                      "template": {"spec": {"containers": [{"name": "db", "image": "db:2"}]} } } }
            """,
        ["daemonsets"] = """{"kind": "DaemonSetList", "items": [{"metadata": {"name": "db"}}]}""",
        ["controllerrevisions"] = $$"""{"items": [{{Revision(2, "db")}}, {{Revision(1, "db")}}, {{Revision(3, "other")}}]}""",
        ["replicasets"] = $$"""{"items": [{{ReplicaSet(2)}}, {{ReplicaSet(1)}}]}""",
    });

    private static string Revision(int number, string owner) => $$"""
        {"metadata": {"ownerReferences": [{"uid": "{{owner}}"}], "annotations": {"kubernetes.io/change-cause": "image {{number}}"} },
         "revision": {{number}}, "data": {"spec": {"template": {"$patch": "replace",
           "spec": {"containers": [{"name": "db", "image": "db:{{number}}", "resources": {} }]} } } } }
        """;

    private static string ReplicaSet(int number) => $$"""
        {"metadata": {"ownerReferences": [{"uid": "db"}], "annotations": {"deployment.kubernetes.io/revision": "{{number}}"} },
         "spec": {"template": {"spec": {"containers": [{"name": "db", "image": "db:{{number}}"}]} } } }
        """;
}
