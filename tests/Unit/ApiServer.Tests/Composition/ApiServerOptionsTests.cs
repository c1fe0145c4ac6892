using System.Net;
using Microsoft.Extensions.Logging.Abstractions;
using MiniKube.ControlPlane.ApiServer.Composition;
using MiniKube.ControlPlane.ApiServer.Composition.LiveServers;
using MiniKube.Machinery.Hosting.Options;

namespace MiniKube.ApiServer.Tests.Composition;

public sealed class ApiServerOptionsTests
{
    [Theory]
    [InlineData("--control-plane-endpoint=10.0.0.1:6443", true)]
    [InlineData("--control-plane-endpoint=10.0.0.1", false)]
    [InlineData("--control-plane-endpoint=[fd00::1]:6443", false)]
    [InlineData("--tls-private-key-file=key.pem", false)]
    public void Flags_that_cannot_work_are_refused(string flag, bool isValid) =>
        Assert.Equal(isValid ? null : typeof(FlagException), Record.Exception(Bind(flag).Validate)?.GetType());

    [Fact]
    public void A_server_on_all_interfaces_advertises_the_one_with_the_default_route()
    {
        bool hasDefaultRoute = File.ReadLines("/proc/net/route").Any(line => line.Split('\t') is [_, "00000000", ..]);

        Assert.False(hasDefaultRoute && IPAddress.IsLoopback(IPAddress.Parse(Bind().Advertised)));
    }

    [Fact]
    public async Task A_server_on_loopback_takes_no_lease()
    {
        using var stop = new CancellationTokenSource();
        var endpoints = new ServiceEndpoints(new("127.0.0.1", 6443), leases: null!, null!, TimeProvider.System, NullLogger.Instance);

        Task running = endpoints.RunAsync(Task.CompletedTask, stop.Token);
        await stop.CancelAsync();

        Assert.Null(await Record.ExceptionAsync(() => running));
    }

    [Fact]
    public void A_required_claim_may_contain_commas() => Assert.Equal(["dn=ou=eng,dc=corp", "a=b"],
        Bind("--oidc-required-claim=dn=ou=eng,dc=corp", "--oidc-required-claim=a=b").Authentication.Oidc.RequiredClaims);

    private static ApiServerOptions Bind(params string[] args) => FlagBinder.Bind<ApiServerOptions>("test", args, "MK_TEST").Options!;
}
