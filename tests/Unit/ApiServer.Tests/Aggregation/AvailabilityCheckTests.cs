using System.Net;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Time.Testing;
using MiniKube.ApiServer.Tests.Fakes;
using MiniKube.ControlPlane.ApiServer.Aggregation;
using MiniKube.Machinery.Api.Types.ApiRegistration;
using MiniKube.Machinery.Hosting.Tls;

namespace MiniKube.ApiServer.Tests.Aggregation;

public sealed class AvailabilityCheckTests
{
    [Fact]
    public async Task OpenAPI_documents_that_were_missing_are_requested_again()
    {
        using var authority = CertificateAuthority.Create("test-ca");
        using var certificate = authority.Issue(new CertificateSpec { CommonName = "api", Usage = CertificateUsage.Server }).ToX509();
        string openApi = "{}";
        await using LoopbackServer backend = await LoopbackServer.StartAsync(http => http.Response.WriteAsync(
            http.Request.Path.StartsWithSegments("/openapi") ? openApi : """{"groupVersion":"example.com/v1"}"""), certificate);
        var service = new ApiServiceReference { Namespace = "default", Name = "api", Port = 443 };
        var spec = new APIServiceSpec { Group = "example.com", Version = "v1", Service = service, InsecureSkipTLSVerify = true };
        DnsEndPoint endpoint = new(backend.Address.Host, backend.Address.Port);
        var server = new ServerConnection(spec, null, _ => true) { Endpoints = [endpoint] };
        var check = new AvailabilityCheck(new FakeTimeProvider());

        AggregatedApi api = await check.RunAsync(new AggregatedApi("", "v1.example.com", spec, server), readsOpenApi: true, default);
        Assert.Equal((Availability.Passed, null), (api.Availability, api.OpenApi.V3));
        openApi = """{"openapi":"3.0.0"}""";
        Assert.NotNull((await check.RunAsync(api, readsOpenApi: false, default)).OpenApi.V3);
    }
}
