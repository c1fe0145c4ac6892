using MiniKube.Node.Kubelet.Images;

namespace MiniKube.Kubelet.Tests.Images;

public sealed class RegistryHostTests : IDisposable
{
    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("mk-hosts-");

    [Fact]
    public void Mirrors_come_in_their_order_before_the_server()
    {
        var hosts = Read("""
            server = "https://origin.test"
            [host."https://b.test"]
            capabilities = ["pull"]
            [host."https://a.test".header]
            x = ["1", "2"]
            """);
        Assert.Equal(["b.test", "a.test", "origin.test"], hosts.Select(host => host.Url.Host));
        Assert.Equal(["pull"], hosts[0].Capabilities);
        Assert.Equal([("x", "1"), ("x", "2")], hosts[1].Headers);
    }

    [Fact]
    public void An_error_names_the_line() =>
        Assert.EndsWith("at line 2", Assert.Throws<InvalidDataException>(() => Read("\nserver = ]")).Message, StringComparison.Ordinal);

    public void Dispose() => _folder.Delete(recursive: true);

    private IReadOnlyList<RegistryHost> Read(string text)
    {
        File.WriteAllText(Path.Combine(_folder.CreateSubdirectory("registry.test").FullName, "hosts.toml"), text);
        return RegistryHost.For("registry.test", _folder.FullName);
    }
}
