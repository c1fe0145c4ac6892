using MiniKube.Cli.Mk.Commands;
using MiniKube.Cli.Mk.Commands.Machines;
using MiniKube.Cli.Mk.Doctor;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Machinery.Cluster.Observation;
using MiniKube.Machinery.Cluster.Observation.Trials;

namespace MiniKube.Mk.Tests;

/// <summary>What has changed on a node's machine: its resources, its Node, its name servers, its packages and its volumes.</summary>
public sealed partial class DoctorTests
{
    [Theory]
    [InlineData("MemoryPressure", "True", "", "lacks memory")]
    [InlineData("DiskPressure", "True", "kubelet has disk pressure: it lacks inodes", "lacks inodes")]
    [InlineData("DiskPressure", "True", "kubelet has disk pressure: it lacks space", "lacks disk space")]
    [InlineData("DiskPressure", "True", "kubelet has disk pressure", "lacks disk space or inodes")]
    [InlineData("PIDPressure", "True", "", "lacks process IDs")]
    [InlineData("NetworkUnavailable", "True", "", "has no network for pods")]
    [InlineData("Ready", "False", "node is shutting down", "is shutting down")]
    [InlineData("Ready", "False", "container runtime is down", "is not Ready")]
    public void A_node_that_refuses_pods_is_not_healthy(string type, string status, string message, string finding)
    {
        var node = Parse<Node>($$"""
            metadata: {name: node-1}
            status: {conditions: [{type: {{type}}, status: "{{status}}", message: "{{message}}"}, {type: Ready, status: "True"}]}
            """);
        BothSay($"✗ the node node-1 {finding}\n", Healthy with { Api = new ApiFacts { Nodes = [node] } });
    }

    [Fact]
    public void A_local_node_without_its_Node_is_not_healthy()
    {
        var api = new ApiFacts { Nodes = [Parse<Node>("{metadata: {name: node-1}}"), Parse<Node>("{metadata: {name: node-3}}")] };
        var deleted = FactsReader.FindUnregistered(Healthy.Spec.Plan, null, Healthy.Processes, api).ToList();
        Assert.Equal(["node-2"], deleted);
        BothSay("✗ the Node node-2 was deleted", Healthy with { Api = api, NodesWithoutObject = deleted });
    }

    [Fact]
    public void A_removed_program_is_not_healthy() => BothSay("✗ programs are missing: crun",
        Healthy with { Machine = new MachineFacts { PackageChanges = [new(true, "programs are missing: crun", "", "sudo mk up")] } });

    [Theory]
    [InlineData("", "", "", "✓ the cluster's DNS gets answers from upstream")]
    [InlineData("", "SERVFAIL", "", "✗ no upstream answers the cluster's DNS, asked from node-1")]
    [InlineData("", "SERVFAIL", Trial.NoRoute, "! no upstream answers the cluster's DNS, nor this machine: 192.0.2.53 (no route)")]
    [InlineData(Trial.NoResponse, Trial.NoResponse, "", "? the cluster's DNS gets answers from upstream (not tried on node-1")]
    public void Silent_upstreams_are_an_error_only_if_the_machine_gets_answers(string inside, string outside, string own, string line) =>
        Says(line, Healthy with
        {
            Api = WithDns,
            Trials =
            [
                new("node-1", Trial.OfDns(Healthy.Spec), inside), new("node-1", Trial.OfUpstream(Healthy.Spec), outside),
                new("this machine", new Trial(TrialKind.Forward, "192.0.2.53", 53), own),
            ],
        });

    [Fact]
    public void Volumes_and_folders_that_do_not_match_are_named()
    {
        var layout = new VolumeFolders(Directory.CreateTempSubdirectory("mk-volumes-").FullName);
        foreach (var name in (string[])["pvc-kept", "pvc-young", "pvc-$(id)"])
            File.WriteAllText(Directory.CreateDirectory(layout.PathOf("m2", name)).FullName + "/data", "");
        Directory.CreateDirectory(layout.PathOf("m2", "pvc-empty"));
        var folders = new FolderFacts(layout, ((string[])["m1", "m2"]).ToDictionary(node => node, layout.Read));
        Directory.Delete(layout.Root, recursive: true);
        var api = new ApiFacts { Volumes = [Volume(layout, "m2", "kept"), Volume(layout, "m2", "old"), Volume(layout, "m5", "away")] };
        Assert.Equal(
            [
                "volumes belong to m5, which is not in the cluster: shop/away", "the volume of the claim shop/old has no folder on m2",
                $"folders on m2 belong to no volume: {layout.Root}/m2/pvc-young",
            ],
            Find(Healthy with { Api = api, Folders = folders }).Select(f => f.Title));
    }

    [Theory]
    [InlineData("m6", "1 volume belongs to m5, and only a machine with that name can use them: run `mk reset` and repeat the restore with "
        + "--name m5")]
    [InlineData("m5", "1 volume belongs to this machine. No backup has the files: copy them to /none/volumes/m5")]
    public void A_restore_says_whose_the_volumes_are(string name, string notice)
    {
        var layout = new VolumeFolders("/none/volumes");
        var notices = MachineRestore.VolumeNotices([Volume(layout, "m5", "a"), Volume(layout, "worker", "b")], ["worker"], name, layout);
        Assert.StartsWith(notice, Assert.Single(notices), StringComparison.Ordinal);
    }

    private static PersistentVolume Volume(VolumeFolders layout, string node, string claim) => Parse<PersistentVolume>($$"""
        metadata: {name: pvc-{{claim}}, creationTimestamp: {{HourAgo}} }
        spec: {local: {path: "{{layout.PathOf(node, "pvc-" + claim)}}"}, claimRef: {namespace: shop, name: {{claim}} } }
        status: {phase: Bound}
        """);

    private static void BothSay(string line, Facts facts)
    {
        Says(line, facts);
        var (text, isHealthy) = StatusCommand.Describe(facts, hidesReasons: false);
        Assert.False(isHealthy);
        Assert.Contains(line, text, StringComparison.Ordinal);
    }
}
