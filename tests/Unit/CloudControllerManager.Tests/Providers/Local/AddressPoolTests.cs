using System.Net;
using MiniKube.ControlPlane.CloudControllerManager.Providers;
using MiniKube.ControlPlane.CloudControllerManager.Providers.Local;

namespace MiniKube.CloudControllerManager.Tests.Providers.Local;

public sealed class AddressPoolTests
{
    private readonly AddressPool _pool = new([IPNetwork.Parse("192.0.2.4/31"), IPNetwork.Parse("192.0.2.9/32")]);

    [Fact]
    public void EachOwnerKeepsItsAddressAndAReleasedOneIsReusedLast()
    {
        Assert.Equal("192.0.2.4", _pool.Take("a"));
        Assert.Equal("192.0.2.4", _pool.Take("a"));
        _pool.Release("a");
        Assert.Equal(["192.0.2.5", "192.0.2.9", "192.0.2.4"], new[] { "b", "c", "d" }.Select(o => _pool.Take(o)));
        Assert.Contains("all 3 addresses", Assert.Throws<CloudException>(() => _pool.Take("e")).Message, StringComparison.Ordinal);
    }

    [Fact]
    public void AnAddressThatAnotherServiceStillShowsIsNotGiven()
    {
        HashSet<string> shown = ["192.0.2.4"];
        Assert.Equal("192.0.2.5", _pool.Take("a", "", shown));
        Assert.Throws<CloudException>(() => _pool.Take("b", "192.0.2.4", shown));
    }

    [Fact]
    public void ARequestedAddressMustBeFreeAndInThePool()
    {
        _pool.Restore("a", "192.0.2.5");
        _pool.Restore("stranger", "198.51.100.1");
        Assert.Contains("in use", Refusal("192.0.2.5"), StringComparison.Ordinal);
        Assert.Contains("not in the pool", Refusal("198.51.100.1"), StringComparison.Ordinal);
        Assert.Equal("192.0.2.9", _pool.Take("a", "192.0.2.9"));
        Assert.Equal("192.0.2.5", _pool.Take("b", "192.0.2.5"));

        string Refusal(string address) => Assert.Throws<CloudException>(() => _pool.Take("b", address)).Message;
    }
}
