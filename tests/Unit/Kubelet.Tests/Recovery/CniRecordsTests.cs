using Microsoft.Extensions.Logging.Abstractions;
using MiniKube.Node.Kubelet.Recovery;
using MiniKube.Node.Kubelet.Registration;

namespace MiniKube.Kubelet.Tests.Recovery;

public sealed class CniRecordsTests : IDisposable
{
    private static readonly string Own = new('a', 64), Gone = new('b', 64), Foreign = new('c', 64);
    private readonly string _folder = Directory.CreateTempSubdirectory("mk-cni-").FullName;

    public static TheoryData<string> Damages => ["", """{"kind":"cni""", "\0\0\0\0"];

    private CniRecords Records => new($"{_folder}/net.conflist", NullLogger.Instance, $"{_folder}/results");

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    [Theory]
    [MemberData(nameof(Damages))]
    public void Only_the_damaged_results_of_the_sandbox_are_removed(string damaged)
    {
        Write($"results/podnet-{Own}-eth0", damaged);
        Write($"results/cni-loopback-{Own}-lo", "{}");
        Write($"results/podnet-{Foreign}-eth0", damaged);

        Records.RemoveDamagedResults(Own);

        Assert.Equal([$"cni-loopback-{Own}-lo", $"podnet-{Foreign}-eth0"], Names("results"));
    }

    [Theory]
    [InlineData(null)]
    [InlineData("damaged")]
    public void A_runtime_that_generates_no_configuration_gets_it_from_the_template(string? earlier)
    {
        Write("net.conflist.template", """{"subnet": "0.0.0.0/0", "dst": "0.0.0.0/0"}""");
        if (earlier is not null) Write("net.conflist", earlier);

        new CniConfigFile($"{_folder}/net.conflist").Update(["10.244.3.0/24"]);

        Assert.Equal("""{"subnet": "10.244.3.0/24", "dst": "0.0.0.0/0"}""", File.ReadAllText($"{_folder}/net.conflist"));
    }

    [Theory]
    [InlineData("net.conflist")]
    [InlineData("template")]
    public void Addresses_that_no_teardown_would_release_are_freed(string intact)
    {
        Write(intact, $$$"""{"name": "podnet", "plugins": [{"ipam": {"dataDir": "{{{_folder}}}"}}, {"type": "portmap"}]}""");
        Write("podnet/10.244.0.2", Own + "\r\neth0");
        Write("podnet/10.244.0.3", Gone + "\r\neth0");
        Write("podnet/10.244.0.4", "");
        Write("podnet/fd00::5", Own + "\r\ne");
        Write("podnet/lock", "");
        Write($"results/podnet-{Gone}-eth0", "{}");
        Write($"results/podnet-{Foreign}-eth0", "{}");

        Records.RemoveLeakedAddresses(new HashSet<string> { Own }, $"{_folder}/template");

        Assert.Equal(["10.244.0.2", "lock"], Names("podnet"));
        Assert.Equal([$"podnet-{Foreign}-eth0"], Names("results"));
    }

    [Theory]
    [MemberData(nameof(Damages))]
    public void A_damaged_configuration_is_removed_so_that_containerd_generates_it_again(string damaged)
    {
        Write("net.conflist", damaged);
        new CniConfigFile($"{_folder}/net.conflist").Update(["10.244.0.0/24"]);
        Assert.Empty(Names(""));
    }

    private IEnumerable<string?> Names(string folder) =>
        Directory.GetFiles($"{_folder}/{folder}").Select(Path.GetFileName).Order(StringComparer.Ordinal);

    private void Write(string name, string text)
    {
        Directory.CreateDirectory(Path.GetDirectoryName($"{_folder}/{name}")!);
        File.WriteAllText($"{_folder}/{name}", text);
    }
}
