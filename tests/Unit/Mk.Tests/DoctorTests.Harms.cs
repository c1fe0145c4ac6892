using MiniKube.Cli.Mk.Commands;
using MiniKube.Cli.Mk.Doctor;
using MiniKube.Cli.Mk.Doctor.Checks;
using MiniKube.Machinery.Api.Types.Apps;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Machinery.Cluster.Observation.Checkups;
using MiniKube.Machinery.Cluster.Observation.Trials;

namespace MiniKube.Mk.Tests;

/// <summary>Only harm is red, and every harm is.</summary>
public sealed partial class DoctorTests
{
    private static Pod Database => Parse<Pod>("""
        metadata: {name: db-0, namespace: shop, uid: u1, ownerReferences: [{kind: StatefulSet, name: db, controller: true}]}
        spec: {nodeName: node-2, containers: [{name: c}]}
        status: {phase: Running, podIP: 10.244.1.5, conditions: [{type: Ready, status: "True"}]}
        """);

    [Theory]
    [InlineData("schedulingGates: [{name: queue}]", "phase: Pending")]
    [InlineData("initContainers: [{name: i}]", "phase: Pending, initContainerStatuses: [{name: i, state: {running: {}}}]")]
    [InlineData("initContainers: [{name: i}]",
        "phase: Pending, initContainerStatuses: [{name: i, state: {terminated: {exitCode: 0, finishedAt: '2026-05-01T11:59:50Z'}}}]")]
    [InlineData("containers: [{name: c}]", "phase: Running, containerStatuses: [{name: c, started: false, state: {running: {}}}], "
        + $"conditions: [{{type: Ready, status: 'False', lastTransitionTime: {HourAgo}}}]")]
    [InlineData("readinessGates: [{conditionType: a}]", "phase: Running, "
        + $"conditions: [{{type: ContainersReady, status: 'True'}}, {{type: Ready, status: 'False', lastTransitionTime: {HourAgo}}}]")]
    public void A_pod_that_works_or_waits_as_it_was_told_to_is_not_harmed(string spec, string status)
    {
        var pod = Parse<Pod>($$"""
            metadata: {name: a, namespace: shop, creationTimestamp: {{HourAgo}} }
            spec: { {{spec}} }
            status: { {{status}} }
            """);
        IsGreen(Healthy with { Api = new ApiFacts { Pods = [pod] } });
    }

    [Fact]
    public void A_failed_unit_is_only_a_note()
    {
        var facts = Examined(new Checkup { FailedUnits = ["motd.service"] });

        IsGreen(facts);
        Says("i the unit motd.service has failed on m2", facts with { Machines = [new(new("m2", "192.0.2.2", false)) { IsReady = true }] });
    }

    [Fact]
    public void A_cause_is_red_only_while_it_explains_a_harm()
    {
        var facts = Healthy with { Machine = new MachineFacts { MissingKernelFeatures = ["overlay"] } };
        IsGreen(facts);

        var harmed = facts with { PodStarts = [new("node-2", "no overlay")] };
        Assert.Equal(["the kernel has no overlay"], Examination.Of(harmed).Roots().Select(f => f.Title));
        Says("  ✗ a new pod does not start on node-2", harmed);
    }

    [Fact]
    public void A_pod_that_does_not_end_is_a_harm()
    {
        var deleted = Database.Metadata! with { DeletionTimestamp = new(Now.AddMinutes(-2)), DeletionGracePeriodSeconds = 1 };
        var pod = Database with { Metadata = deleted };
        var facts = Healthy with { Api = new ApiFacts { Pods = [pod] } };
        BothSay("✗ pods are stuck in Terminating: shop/db-0", facts);

        var root = Assert.Single(Examination.Of(WithFault(facts, new("u1", PodFaultKind.Stopped, 4711))).Roots());
        Assert.Equal(("processes of pods on node-2 are stopped: shop/db-0", "sudo kill -CONT 4711"), (root.Title, root.Fix));
    }

    [Fact]
    public void An_eviction_is_over_when_its_pressure_is()
    {
        var node = Parse<Node>($$"""
            metadata: {name: node-1}
            status:
              conditions: [{type: Ready, status: "True"}, {type: DiskPressure, status: "False", lastTransitionTime: {{At("11:59:55")}} }]
            """);
        IsGreen(Healthy with { Api = new ApiFacts { Nodes = [node], Warnings = [Warning("Pod", "Evicted", 1, "11:59:40", "11:59:40")] } });
    }

    [Theory]
    [InlineData(TrialKind.Knock, Trial.NoResponse)]
    [InlineData(TrialKind.Lookup, Trial.NoRoute)]
    public void A_ready_pod_without_its_link_or_its_route_is_cut_off(TrialKind kind, string failure)
    {
        var api = new ApiFacts { Pods = [Database] };
        var trial = Assert.Single(TrialPlan.Of(Healthy with { Api = api }, "node-2"), t => t.Kind == kind && (t.Pod ?? t.Target) == "u1");
        var facts = Healthy with { Api = api, Trials = [new("node-2", trial, failure)] };

        BothSay("✗ pods on node-2 are cut off from the network: shop/db-0", facts);
        BothSay("    fix: kubectl delete pod -n shop db-0\n", facts);
    }

    [Fact]
    public void A_ready_pod_whose_volume_has_vanished_is_harmed() => BothSay("✗ the pod shop/db-0 on node-2 has lost its volume at /data",
        WithFault(Healthy with { Api = new ApiFacts { Pods = [Database] } }, new("u1", PodFaultKind.LostVolume, 4711, "/data")));

    [Theory]
    [InlineData("NodePort", true)]
    [InlineData("ClusterIP", false)]
    public void A_published_Service_without_pods_refuses_its_clients(string type, bool isHarm)
    {
        var service = Parse<Service>($$"""
            metadata: {name: web, namespace: shop, creationTimestamp: {{HourAgo}} }
            spec: {type: {{type}}, selector: {app: web} }
            """);
        var deployment = Parse<Deployment>("""
            metadata: {name: web, namespace: shop}
            spec: {replicas: 0, template: {metadata: {labels: {app: web}}}}
            """);
        var facts = Healthy with { Api = WithDns with { Services = [.. WithDns.Services, service], Deployments = [deployment] } };

        if (isHarm) BothSay("    fix: kubectl scale deployment web -n shop --replicas 1;", facts);
        else IsGreen(facts);
    }

    [Fact]
    public void A_fault_of_one_node_does_not_explain_the_pods_of_another()
    {
        var facts = Healthy with
        {
            Processes = [.. Healthy.Processes.Select(p => p.Process.Name == "kubelet-node-1" ? p with { Reason = "no response" } : p)],
            PodStarts = [new("node-1", "timeout"), new("node-2", "timeout")],
        };

        Assert.Equal(["kubelet-node-1 is not healthy", "a new pod does not start on node-2"],
            Examination.Of(facts).Roots().Select(f => f.Title));
    }

    [Fact]
    public void The_stopped_process_of_a_tenant_does_not_explain_the_cluster()
    {
        var facts = Tried(new ApiFacts { Pods = [Database] }, Trial.OfService(Healthy.Spec), Trial.NoResponse);

        Assert.Equal([Part.Sandbox, Part.Services],
            Examination.Of(WithFault(facts, new("u1", PodFaultKind.Stopped, 4711))).Roots().Select(f => f.Part));
    }

    [Fact]
    public void A_workload_that_has_just_been_scaled_does_not_lack_pods()
    {
        var deployment = Parse<Deployment>($$"""
            metadata: {name: web, namespace: shop, creationTimestamp: {{HourAgo}}, managedFields: [{time: {{At("11:59:59")}} }]}
            spec: {replicas: 500}
            status: {replicas: 1}
            """);
        IsGreen(Healthy with { Api = new ApiFacts { Deployments = [deployment] } });
    }

    [Theory]
    [InlineData("/mk/nodes/pods/u/x; run `reboot`/a", "/mk/nodes/pods/u takes")]
    [InlineData("/mk/nodes/pods/u/store-1/a", "/mk/nodes/pods/u/store-1/a takes")]
    public void A_tenant_does_not_choose_the_advice_for_a_full_disk(string largest, string advice)
    {
        var facts = Examined(new Checkup { Disks = [new DiskReport("/", DiskState.Full) { Largest = largest }] });
        Assert.Contains(advice, Assert.Single(DiskChecks.TakeWrites(facts)).Fix, StringComparison.Ordinal);
    }

    private static Facts WithFault(Facts facts, PodFault fault) =>
        facts with { PodFaults = new Dictionary<string, IReadOnlyList<PodFault>?> { ["node-2"] = [fault] } };

    private static void IsGreen(Facts facts)
    {
        Assert.Empty(Examination.Of(facts).Roots());
        Assert.True(StatusCommand.Describe(facts, hidesReasons: false).IsHealthy);
    }
}
