using Microsoft.Extensions.Logging.Abstractions;

namespace MiniKube.Kubelet.Tests.Containers;

public sealed class NameServerTests : IDisposable
{
    private readonly string _folder = Directory.CreateTempSubdirectory("mk-name-servers-").FullName;

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    [Theory]
    [InlineData("127.0.0.53", true, "192.0.2.2")]
    [InlineData("127.0.0.53", false, "127.0.0.53")]
    [InlineData("192.0.2.1", true, "192.0.2.1")]
    public void The_servers_behind_resolved_replace_its_loopback_address(string own, bool hasResolved, string expected)
    {
        var files = new NodeResolverFile($"{_folder}/machine", $"{_folder}/resolved");
        File.CreateSymbolicLink(files.Machine, $"{_folder}/stub");
        Assert.Null(files.Read(files.Machine));
        File.WriteAllText($"{_folder}/stub", $"nameserver {own}\n");
        if (hasResolved) File.WriteAllText(files.Resolved, "nameserver 192.0.2.2\n");
        Assert.Equal([expected], files.Read(files.Machine)!.Servers);
        Assert.Equal([own], files.Read($"{_folder}/stub")!.Servers);
    }

    [Fact]
    public void The_mounted_file_of_a_DNS_pod_gets_the_new_servers()
    {
        var paths = new KubeletPaths(_folder, $"{_folder}/logs");
        var node = new NodeEnvironment
        {
            NodeName = "m1",
            Addresses = [],
            Allocatable = new Dictionary<string, Quantity>(),
            MemoryBytes = 1L << 30,
            Sandbox = new SandboxDefaults(paths.Logs, "/test", ["10.96.0.10"], "cluster.local", ResolverConfig.Empty),
            ResolvConf = $"{_folder}/resolv.conf",
        };
        var labels = new Dictionary<string, string> { ["k8s-app"] = "kube-dns" };
        var pod = new Pod
        {
            Metadata = new ObjectMeta { Name = "dns", Namespace = "kube-system", Uid = "u1", Labels = labels },
            Spec = new PodSpec { DnsPolicy = "Default" },
        };
        var file = paths.SystemFile("u1", "resolv.conf");
        Directory.CreateDirectory(Path.GetDirectoryName(file)!);
        File.WriteAllText(file, "search old.test\nnameserver 192.0.2.100\n");
        using var mounted = new StreamReader(file);
        File.WriteAllText(node.ResolvConf, "nameserver 192.0.2.2\n");

        new DnsPodResolvers(() => [pod], node, paths, TimeProvider.System, NullLogger.Instance).Update(pod);

        Assert.Equal("nameserver 192.0.2.2\n", mounted.ReadToEnd());
        Assert.True(DnsPodResolvers.Includes(pod));
        Assert.False(DnsPodResolvers.Includes(pod with { Metadata = pod.Metadata with { Namespace = "shop" } }));
    }
}
