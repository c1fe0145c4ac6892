using System.Net;
using System.Net.NetworkInformation;
using MiniKube.Machinery.Hosting;

namespace MiniKube.Hosting.Tests;

public sealed class NetworkLinksTests
{
    [Fact]
    public void A_list_that_a_deleted_link_has_damaged_is_read_again()
    {
        var links = NetworkLinks.All(FailingAtFirst(NetworkLinks.Attempts - 1));

        Assert.Contains(links.SelectMany(link => link.GetIPProperties().UnicastAddresses), own => IPAddress.IsLoopback(own.Address));
    }

    [Fact]
    public void A_lasting_failure_is_reported() =>
        Assert.Throws<ArgumentException>(() => NetworkLinks.All(FailingAtFirst(NetworkLinks.Attempts)));

    private static Func<NetworkInterface[]> FailingAtFirst(int times) =>
        () => times-- > 0 ? throw new ArgumentException("An invalid IP address was specified.") : NetworkLinks.All();
}
