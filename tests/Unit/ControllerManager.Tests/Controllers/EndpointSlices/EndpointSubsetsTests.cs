using MiniKube.ControlPlane.ControllerManager.Controllers.EndpointSlices;
using MiniKube.Machinery.Api.Types.Core;

namespace MiniKube.ControllerManager.Tests.Controllers.EndpointSlices;

public sealed class EndpointSubsetsTests
{
    /// <summary>A subset is written as <c>READY/NOT-READY:PORTS</c>, with one letter for each address and one digit for each port.
    /// </summary>
    [Theory]
    [InlineData("a/:1 a/:2", "a/:12")]
    [InlineData("b/:1 a/:1", "ab/:1")]
    [InlineData("a/:12 b/:1", "ab/:1 a/:2")]
    [InlineData("/a:1 ab/:1", "b/a:1")]
    [InlineData("a/: b/:", "ab/:")]
    public void Ports_with_the_same_addresses_share_a_subset(string given, string expected)
    {
        var subsets = given.Split(' ').Select(subset => subset.Split('/', ':')).Select(parts => new EndpointSubset
        {
            Addresses = [.. parts[0].Select(name => new EndpointAddress { Ip = $"{name}" })],
            NotReadyAddresses = [.. parts[1].Select(name => new EndpointAddress { Ip = $"{name}" })],
            Ports = [.. parts[2].Select(digit => new EndpointPort { Port = digit - '0' })],
        });

        var repacked = EndpointSubsets.Repack(subsets)
            .Select(s => $"{Names(s.Addresses)}/{Names(s.NotReadyAddresses)}:{string.Concat(s.Ports?.Select(p => p.Port) ?? [])}");

        Assert.Equal(expected, string.Join(' ', repacked));
    }

    private static string Names(IReadOnlyList<EndpointAddress>? addresses) => string.Concat(addresses?.Select(a => a.Ip) ?? []);
}
