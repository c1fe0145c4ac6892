using MiniKube.Machinery.Hosting.Streams;

namespace MiniKube.Hosting.Tests;

public sealed class EnvironmentProxyTests
{
    [Theory]
    [InlineData("", "https://registry.example.com", false)]
    [InlineData("", "http://registry.example.com", true)]
    [InlineData("", "https://localhost:5000", true)]
    [InlineData("", "https://127.0.0.2", true)]
    [InlineData("*", "https://registry.example.com", true)]
    [InlineData("a, Example.com", "https://registry.example.com", true)]
    [InlineData("example.com", "https://example.com", true)]
    [InlineData("example.com", "https://badexample.com", false)]
    [InlineData(".example.com", "https://example.com", false)]
    [InlineData("*.example.com", "https://registry.example.com", true)]
    [InlineData("example.com:5000", "https://example.com:5000", true)]
    [InlineData("example.com:5000", "https://example.com", false)]
    [InlineData("10.0.0.0/8", "https://10.89.0.1:5000", true)]
    [InlineData("10.0.0.0/8", "https://192.0.2.1", false)]
    [InlineData("10.0.0.0/8,fd00::/8", "https://[fd00::1]", true)]
    [InlineData("192.0.2.1", "https://192.0.2.1:5000", true)]
    [InlineData("192.0.2.1:443", "https://192.0.2.1:5000", false)]
    public void NO_PROXY_means_what_it_means_in_Go(string exceptions, string url, bool isDirect)
    {
        var proxy = new EnvironmentProxy(name => name switch { "HTTPS_PROXY" => "proxy:3128", "no_proxy" => exceptions, _ => null });
        Assert.Equal(isDirect ? null : new Uri("http://proxy:3128"), proxy.GetProxy(new Uri(url)));
    }

    [Fact]
    public void The_password_is_taken_out_of_the_address()
    {
        var proxy = new EnvironmentProxy(name => name == "https_proxy" ? "http://me:p%40ss@proxy:3128/" : null);
        var address = proxy.GetProxy(new Uri("https://registry.example.com"))!;
        var login = proxy.Credentials!.GetCredential(address, "Basic")!;
        Assert.Equal(("http://proxy:3128/", "me", "p@ss"), (address.ToString(), login.UserName, login.Password));
    }
}
