using System.Text.RegularExpressions;

namespace MiniKube.Mk.Tests;

[Collection(ApiCommandTests.Collection)]
public sealed partial class DescribeKindsTests : ApiCommandTests
{
    private const string Pods = """
        {"items": [
          {"metadata": {"name": "db-0", "ownerReferences": [{"uid": "db"}]}, "status": {"phase": "Running"},
           "spec": {"volumes": [{"name": "data", "persistentVolumeClaim": {"claimName": "db"}}]}},
          {"metadata": {"name": "backup"}, "spec": {"volumes": [{"name": "data", "persistentVolumeClaim": {"claimName": "db"}}]}},
          {"metadata": {"name": "other"}, "status": {"phase": "Running"}}]}
        """;

    private const string Slices = """
        {"items": [{"spec": {"driver": "d", "pool": {"name": "p"}, "devices": [{"name": "a"}, {"name": "b"}]}},
                   {"spec": {"driver": "d", "pool": {"name": "p"}, "devices": [{"name": "c"}]}}]}
        """;

    [Fact]
    public Task A_node_has_its_pools_of_devices() =>
        AssertShowsAsync("", "Node", """ "spec": {} """, "Node-Local ResourceSlices:\n Driver Pool Slices Devices", " d p 2 3\nSystem");

    [Fact]
    public Task A_pod_has_port_names_and_ephemeral_containers() => AssertShowsAsync("", "Pod", """
        "spec": {"containers": [{"name": "db", "ports": [{"name": "sql", "containerPort": 5432}, {"containerPort": 80}]}],
                 "ephemeralContainers": [{"name": "debugger", "image": "busybox"}]},
        "status": {"ephemeralContainerStatuses": [{"name": "debugger", "containerID": "containerd://1"}]}
        """,
        "Ports: 5432/TCP (sql), 80/TCP",
        "Ephemeral Containers:\n debugger:\n Container ID: containerd://1\n Image: busybox");

    [Fact]
    public Task A_StatefulSet_has_its_pods_and_claim_templates() => AssertShowsAsync("apps", "StatefulSet", """
        "spec": {"replicas": 2, "updateStrategy": {"type": "RollingUpdate", "rollingUpdate": {"partition": 1}}, "volumeClaimTemplates": [
          {"metadata": {"name": "data"}, "spec": {"accessModes": ["ReadWriteOnce"], "resources": {"requests": {"storage": "1Gi"}}}}]},
        "status": {"replicas": 1}
        """,
        "Replicas: 2 desired | 1 total\nUpdate Strategy: RollingUpdate\n Partition: 1\nPods Status: 1 Running / 0 Waiting",
        "Volume Claims:\n Name: data",
        "Capacity: 1Gi\n Access Modes: [ReadWriteOnce]");

    [Fact]
    public Task A_DaemonSet_has_its_nodes_and_pods() => AssertShowsAsync("apps", "DaemonSet", """
        "spec": {"template": {"spec": {"nodeSelector": {"disk": "ssd"}}}},
        "status": {"desiredNumberScheduled": 3, "currentNumberScheduled": 2}
        """,
        "Node-Selector: disk=ssd",
        "Desired Number of Nodes Scheduled: 3\nCurrent Number of Nodes Scheduled: 2",
        "Pods Status: 1 Running / 0 Waiting");

    [Fact]
    public Task A_quota_has_its_scopes_and_usage() => AssertShowsAsync("", "ResourceQuota", """
        "spec": {"scopes": ["NotBestEffort"]}, "status": {"hard": {"pods": "5", "memory": "1Gi"}, "used": {"pods": "2"}}
        """,
        "Scopes: NotBestEffort\n * Matches all pods that have at least one",
        "Resource Used Hard\n-------- ---- ----\nmemory 0 1Gi\npods 2 5\n");

    [Fact]
    public Task A_CronJob_has_its_schedule_and_jobs() => AssertShowsAsync("batch", "CronJob", """
        "spec": {"schedule": "@daily", "suspend": false, "startingDeadlineSeconds": 30},
        "status": {"lastScheduleTime": "2026-01-01T00:00:00Z", "active": [{"name": "db-1"}, {"name": "db-2"}]}
        """,
        "Schedule: @daily\nSuspend: False\nTime Zone: <unset>",
        "Starting Deadline Seconds: 30s",
        "Last Schedule Time: Thu, 01 Jan 2026 00:00:00 +0000\nActive Jobs: db-1, db-2");

    [Fact]
    public Task A_claim_has_the_pods_that_use_it() => AssertShowsAsync("", "PersistentVolumeClaim", """
        "spec": {"storageClassName": "local", "volumeName": "pv-1"},
        "status": {"phase": "Bound", "capacity": {"storage": "1Gi"}, "accessModes": ["ReadWriteOnce"]}
        """,
        "StorageClass: local\nStatus: Bound\nVolume: pv-1",
        "Capacity: 1Gi\nAccess Modes: RWO\nUsed By: backup\n db-0\nEvents:");

    [Fact]
    public Task A_custom_resource_with_the_name_of_a_built_in_kind_shows_all_members() =>
        AssertShowsAsync("example.com", "StatefulSet", """ "spec": {"ownField": 1} """, "Own Field: 1");

    [Fact]
    public Task Acronyms_in_the_names_of_members_are_in_upper_case() => AssertShowsAsync("example.com", "Widget",
        """ "spec": {"apiGroups": 1, "baseUrl": 2, "fluid": 3} """, "UID: db", "API Groups: 1", "Base URL: 2", "Fluid: 3");

    private async Task AssertShowsAsync(string group, string kind, string members, params string[] expected)
    {
        var item = $$"""{"metadata": {"name": "db", "namespace": "default", "uid": "db"}, {{members}} }""";
        ServeKind(group, kind, new() { ["db"] = item, ["pods"] = Pods, ["resourceslices"] = Slices });
        var text = Gaps().Replace((await RunAsync("describe", kind, "db")).Output, " ");
        Assert.All(expected, part => Assert.Contains(part, text, StringComparison.Ordinal));
    }

    [GeneratedRegex(" +")]
    private static partial Regex Gaps();
}
