using MiniKube.Machinery.Cluster;
using MiniKube.Machinery.Cluster.Kinds.Machine;
using MiniKube.Machinery.Cluster.Layout;
using MiniKube.Machinery.Cluster.Lifecycle;
using MiniKube.Machinery.Cluster.Model;

namespace MiniKube.Cluster.Tests;

public sealed class RegistryMirrorTests : IDisposable
{
    private readonly string _folder = Directory.CreateTempSubdirectory("mk-mirrors-").FullName;

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    [Theory]
    [InlineData("https://mirror.example/", "docker.io", "https://mirror.example", "false")]
    [InlineData("index.docker.io=http://10.89.0.1:5000", "docker.io", "http://10.89.0.1:5000", "false")]
    [InlineData("ghcr.io=https://harbor.example/v2/ghcr", "ghcr.io", "https://harbor.example/v2/ghcr", "true")]
    [InlineData("a.example:5000=https://b.example/\"x", "a.example:5000", "https://b.example/%22x", "false")]
    public void A_mirror_becomes_a_file_of_containerd(string flag, string registry, string host, string isWholePath)
    {
        Write(flag);
        Assert.EndsWith($"[host.\"{host}\"]\n  capabilities = [\"pull\", \"resolve\"]\n  override_path = {isWholePath}\n",
            File.ReadAllText($"{_folder}/{registry}/hosts.toml"), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("mirror.example", "must be URL or REGISTRY=URL")]
    [InlineData("ftp://mirror.example", "must be URL or REGISTRY=URL")]
    [InlineData("..=https://mirror.example", "must be URL or REGISTRY=URL")]
    [InlineData("https://me:secret@mirror.example", "must not contain a user or password")]
    [InlineData("http://localhost:5000", "localhost is the node itself")]
    public void A_bad_mirror_is_refused(string flag, string message) =>
        Assert.Contains(message, Assert.Throws<ClusterException>(new ClusterSpec { RegistryMirrors = [flag] }.Plan.Validate).Message,
            StringComparison.Ordinal);

    [Fact]
    public void A_mirror_trusts_only_its_own_CA()
    {
        var ca = Path.Combine(Directory.CreateDirectory($"{_folder}/machine/a.example:5000").FullName, "ca.crt");
        File.WriteAllText(ca, "");
        RegistryMirror[] mirrors = [RegistryMirror.Parse("https://a.example:5000"), RegistryMirror.Parse("https://a.example")];

        RegistryMirror.Write($"{_folder}/node", mirrors, $"{_folder}/machine");

        var entries = File.ReadAllText($"{_folder}/node/docker.io/hosts.toml").Split("[host.");
        Assert.EndsWith($"  ca = [\"{ca}\"]\n", entries[1], StringComparison.Ordinal);
        Assert.DoesNotContain("ca = ", entries[2], StringComparison.Ordinal);
    }

    [Fact]
    public void Only_our_own_files_are_replaced_and_removed()
    {
        var own = Path.Combine(Directory.CreateDirectory($"{_folder}/quay.io").FullName, "hosts.toml");
        File.WriteAllText(own, "server = \"https://quay.io\"");
        Write("https://mirror.example", "quay.io=https://mirror.example");
        Write();
        Assert.Equal([own], Directory.GetFiles(_folder, "*", SearchOption.AllDirectories));
        Assert.Equal("server = \"https://quay.io\"", File.ReadAllText(own));
    }

    [Fact]
    public void A_new_mirror_for_a_file_of_the_user_is_refused_before_it_is_saved()
    {
        var (paths, spec) = (new ClusterPaths(_folder), new ClusterSpec { RegistryMirrors = ["https://mirror.example"] });
        var own = Path.Combine(Directory.CreateDirectory($"{ContainerdProcess.RegistryFolder(2, paths)}/docker.io").FullName, "hosts.toml");
        File.WriteAllText(own, "");
        var time = TimeProvider.System;
        var starter = new ClusterStarter(TestKinds.Cluster(spec, paths, time), new Progress(TextWriter.Null, time), time);

        Assert.Contains(own, Assert.Throws<ClusterException>(() => starter.RequireChangeable(new())).Message, StringComparison.Ordinal);
        starter.RequireChangeable(spec);
    }

    private void Write(params string[] flags) => RegistryMirror.Write(_folder, flags.Select(RegistryMirror.Parse));
}
