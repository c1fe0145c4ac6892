using System.Text;
using System.Text.Json.Nodes;
using MiniKube.Machinery.Cluster;
using MiniKube.Machinery.Cluster.Layout;
using MiniKube.Machinery.Cluster.Planning;

namespace MiniKube.Cluster.Tests;

/// <summary>What other software expects of a node's container runtime.</summary>
public sealed class NodeRuntimeTests : IDisposable
{
    private readonly ClusterPaths _paths = new(Directory.CreateTempSubdirectory("mk-runtime").FullName);

    public void Dispose() => Directory.Delete(_paths.Root, recursive: true);

    [Fact]
    public void The_runtime_of_NVIDIA_is_a_handler_and_the_default_if_its_toolkit_says_so()
    {
        string Config() => ContainerdProcess.Config(1, _paths,
            RuntimeMachine.Container with { Nvidia = NvidiaRuntimes.Find($"/missing:{_paths.Root}/bin", $"{_paths.Root}/etc") });
        Write("bin/nvidia-container-runtime", "");
        Write("etc/config.toml", "  default_runtime_name = \"runc\"\n# default_runtime_name = \"nvidia\"");

        Assert.Contains($"runtimes.nvidia.options]\n        BinaryName = \"{GuardedRuntimes.FileOf(1, _paths, "nvidia")}\"", Config(),
            StringComparison.Ordinal);
        Assert.Contains("default_runtime_name = \"crun\"", Config(), StringComparison.Ordinal);

        Write("etc/conf.d/99-nvidia.toml", "  default_runtime_name = 'nvidia'");
        Assert.Contains("default_runtime_name = \"nvidia\"", Config(), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(true, "false")]
    [InlineData(false, "true")]
    public void Only_a_whole_machine_has_its_network_namespaces_in_the_standard_folder(bool isWholeMachine, string underState) =>
        Assert.Contains($"netns_mounts_under_state_dir = {underState}",
            ContainerdProcess.Config(1, _paths, RuntimeMachine.Container with { IsWholeMachine = isWholeMachine }),
            StringComparison.Ordinal);

    [Fact]
    public void Only_the_network_namespaces_of_our_pods_are_leftovers()
    {
        void Record(string id, ClusterPaths owner, string file) => Write($"results/podnet-{id}-eth0", $$"""
            {"config": "{{Convert.ToBase64String(Encoding.UTF8.GetBytes(ContainerdProcess.CniTemplate(1, owner)))}}",
             "result": {"interfaces": [{"name": "veth1"}, {"name": "eth0", "sandbox": "{{file}}"}]} }
            """);
        Record("ours", _paths, "/var/run/netns/cni-0a");
        Record("other", new ClusterPaths("/other"), "/var/run/netns/cni-0b");
        Record("odd", _paths, "/var/run/netns/cni-0c/../../../../etc/passwd");
        Write("results/podnet-damaged-eth0", "");
        Assert.Empty(PodNetworkNamespaces.Recorded(_paths, $"{_paths.Root}/results")); // the runtime is the user's

        Write(ContainerdProcess.ConfigFile(1, _paths), "");
        Assert.Equal("/var/run/netns/cni-0a", Assert.Single(PodNetworkNamespaces.Recorded(_paths, $"{_paths.Root}/results")));
    }

    [Fact]
    public void The_pod_network_has_the_bandwidth_plugin_while_it_is_installed()
    {
        var file = Write("net.conflist", ExternalCni.Template(_paths, 1500));
        string Update()
        {
            BandwidthPlugin.Update(_paths.Root, file, $"{_paths.Root}/not-generated-yet");
            return string.Join(' ', JsonNode.Parse(File.ReadAllText(file))!["plugins"]!.AsArray().Select(plugin => plugin!["type"]));
        }
        var program = Write("bandwidth", "");

        Assert.Equal("ptp portmap bandwidth", Update());
        Assert.Equal("ptp portmap bandwidth", Update());
        File.Delete(program);
        Assert.Equal("ptp portmap", Update());
    }

    private string Write(string name, string text)
    {
        var file = Path.Combine(_paths.Root, name);
        Directory.CreateDirectory(Path.GetDirectoryName(file)!);
        File.WriteAllText(file, text);
        return file;
    }
}
