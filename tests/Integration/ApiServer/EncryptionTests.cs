using System.Text.Json.Nodes;
using Etcdserverpb;
using Google.Protobuf;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.Extensions.DependencyInjection;
using MiniKube.Integration.Tests.Parts;

namespace MiniKube.Integration.Tests.ApiServer;

/// <summary>The server can read everything that it writes, with every provider of encryption at rest.</summary>
[Trait("Part", "long")]
public sealed class EncryptionTests
{
    private const string Keys = "{keys: [{name: one, secret: MDEyMzQ1Njc4OWFiY2RlZjAxMjM0NTY3ODlhYmNkZWY=}]}";
    private const string All = "/api/v1/namespaces/default/configmaps";
    private const string One = All + "/a";

    [Theory]
    [InlineData("identity", "{}", "{")]
    [InlineData("aesgcm", Keys, "k8s:enc:aesgcm:")]
    [InlineData("aescbc", Keys, "k8s:enc:aescbc:")]
    [InlineData("secretbox", Keys, "k8s:enc:secretbox:")]
    [InlineData("kms", "{apiVersion: v2, name: vault, endpoint: 'unix://SOCKET', timeout: 1m}", "k8s:enc:kms:")]
    public async Task AnObjectIsCreatedUpdatedPatchedListedAndDeleted(string provider, string settings, string prefix)
    {
        using var folder = new TemporaryFolder();
        await using WebApplication plugin = await StartPluginAsync(folder["kms.sock"]);
        await File.WriteAllTextAsync(folder["encryption.yaml"], $$"""
            apiVersion: apiserver.config.k8s.io/v1
            kind: EncryptionConfiguration
            resources: [{resources: [configmaps], providers: [{ {{provider}}: {{settings}} }]}]
            """.Replace("SOCKET", folder["kms.sock"], StringComparison.Ordinal));
        await using EtcdProcess etcd = await EtcdProcess.StartAsync();
        await using RunningApiServer server = await RunningApiServer.StartAsync(etcd.Address,
            options => options with { Encryption = new() { ConfigFile = folder["encryption.yaml"] } });

        await server.CreateConfigMapAsync("a", "created");
        await ExpectAsync("created");
        Assert.Equal(200, (await server.SendAsync(HttpMethod.Put, One, RunningApiServer.ConfigMap("a", "updated"))).Code);
        await ExpectAsync("updated");
        var patch = JsonNode.Parse("""{"data":{"k":"patched"}}""");
        Assert.Equal(200, (await server.SendAsync(HttpMethod.Patch, One, patch, "application/merge-patch+json")).Code);
        await ExpectAsync("patched");
        Assert.Equal(200, (await server.SendAsync(HttpMethod.Delete, One)).Code);
        Assert.Empty((await server.GetAsync(All)).Names);

        async Task ExpectAsync(string value)
        {
            Assert.Equal(value, (string?)(await server.GetAsync(One)).Body["data"]?["k"]);
            Assert.Equal(value, (string?)(await server.GetAsync(All)).Body["items"]?[0]?["data"]?["k"]);
            var request = new RangeRequest { Key = ByteString.CopyFromUtf8("/registry/configmaps/default/a") };
            RangeResponse stored = await new KV.KVClient(etcd.Channel).RangeAsync(request);
            Assert.StartsWith(prefix, stored.Kvs[0].Value.ToStringUtf8(), StringComparison.Ordinal);
        }
    }

    private static async Task<WebApplication> StartPluginAsync(string socket)
    {
        WebApplicationBuilder builder = WebApplication.CreateEmptyBuilder(new WebApplicationOptions());
        builder.Services.AddSingleton(new FakeKms()).AddRouting().AddGrpc();
        builder.WebHost.UseKestrelCore().ConfigureKestrel(k => k.ListenUnixSocket(socket, l => l.Protocols = HttpProtocols.Http2));
        WebApplication app = builder.Build();
        app.UseRouting();
        app.MapGrpcService<FakeKms>();
        await app.StartAsync();
        return app;
    }
}
