using System.Net;
using Microsoft.Extensions.Logging.Abstractions;
using MiniKube.ApiServer.Tests.Fakes;
using MiniKube.ControlPlane.ApiServer.Aggregation;
using MiniKube.ControlPlane.ApiServer.Webhooks;
using MiniKube.Machinery.Api.Records;
using MiniKube.Machinery.Api.Types.AdmissionRegistration;

namespace MiniKube.ApiServer.Tests.Aggregation;

/// <summary><c>--enable-aggregator-routing</c>. Each address is recorded and then refused, so no connection is opened.</summary>
public sealed class ClusterIpRoutingTests
{
    private readonly InMemoryObjects _objects = new InMemoryObjects()
        .With("", "services", """{"metadata":{"namespace":"a","name":"b"},"spec":{"clusterIP":"127.0.0.2","ports":[{"port":443}]}}""")
        .With("discovery.k8s.io", "endpointslices", """
            {"metadata":{"namespace":"a","name":"b","labels":{"kubernetes.io/service-name":"b"}},
             "addressType":"IPv4","endpoints":[{"addresses":["127.0.0.3"]}],"ports":[{"port":8443}]}
            """)
        .With("apiregistration.k8s.io", "apiservices", """
            {"metadata":{"name":"v1.example.com"},
             "spec":{"group":"example.com","version":"v1","service":{"namespace":"a","name":"b","port":443}}}
            """);

    [Theory]
    [InlineData(true, "127.0.0.2", 443)]
    [InlineData(false, "127.0.0.3", 8443)]
    public async Task A_Service_is_reached_at_its_cluster_IP_or_its_endpoints(bool usesClusterIps, string address, int port)
    {
        var apis = new AggregatedApis();
        await new AggregationLoop(apis, null!, _objects, _objects, null, _ => false, TimeProvider.System, NullLogger.Instance)
        {
            UsesClusterIps = usesClusterIps,
        }.SyncAsync(all: false, default);
        Assert.Equal([new DnsEndPoint(address, port)], apis.Current[0].Server.Endpoints);

        List<string> tried = [];
        var clients = new WebhookClients(_objects, TimeProvider.System, Refuse) { UsesClusterIps = usesClusterIps };
        var config = ApiJson.FromDocument<AdmissionClientConfig>(Requests.Json("""{"service":{"namespace":"a","name":"b","port":443}}"""));
        await Assert.ThrowsAsync<WebhookException>(
            () => clients.With(WebhookCredentials.None).For(config).PostAsync("{}"u8.ToArray(), TimeSpan.FromMinutes(1), default));
        Assert.Equal([address], tried);

        bool Refuse(IPAddress target)
        {
            tried.Add(target.ToString());
            return false;
        }
    }
}
