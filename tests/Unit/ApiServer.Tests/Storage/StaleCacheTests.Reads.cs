using System.Text;
using Grpc.Core;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;
using MiniKube.ApiServer.Tests.Fakes;
using MiniKube.ControlPlane.ApiServer.Http;
using MiniKube.ControlPlane.ApiServer.Http.Reading;
using MiniKube.ControlPlane.ApiServer.Protections.Users;
using MiniKube.ControlPlane.ApiServer.Requests;
using MiniKube.Machinery.Api.Errors;

namespace MiniKube.ApiServer.Tests.Storage;

/// <summary>Reads that the store cannot confirm.</summary>
public sealed partial class StaleCacheTests
{
    public static TheoryData<string> Reads => ["get", "list", "continue", "watch"];

    [Theory]
    [MemberData(nameof(Reads))]
    public async Task People_are_answered_from_the_cache_with_a_warning(string read)
    {
        LoseQuorum();

        HttpResponse response = await ReadAsync(read, "alice");

        Assert.Contains("\"cached\"", Sent(response), StringComparison.Ordinal);
        Assert.Contains("answered from the cache", Assert.Single(response.Headers.Warning), StringComparison.Ordinal);
    }

    [Theory]
    [MemberData(nameof(Reads))]
    public async Task Programs_are_refused_unless_they_accept_any_version(string read)
    {
        LoseQuorum();

        foreach (string user in new[] { "system:node:n", "system:serviceaccount:default:a", "system:kube-controller-manager" })
        {
            Assert.Equal(503, (await Assert.ThrowsAsync<StatusException>(() => ReadAsync(read, user))).Code);
            if (read != "continue")
                Assert.Contains("\"cached\"", Sent(await ReadAsync(read, user, version: "0")), StringComparison.Ordinal);
        }
    }

    [Fact]
    public async Task A_collection_is_not_deleted_by_an_unconfirmed_list()
    {
        LoseQuorum();

        Assert.Equal(503, (await Assert.ThrowsAsync<StatusException>(() => ReadAsync("deletecollection", "alice"))).Code);
    }

    private void LoseQuorum()
    {
        var failure = new RpcException(new Status(StatusCode.Unavailable, "etcdserver: no leader"));
        _app.Services.GetRequiredService<SilentStore>().OnRead = _ => throw failure;
        _storage.Connection.Health.GaveUp(failure);
    }

    private async Task<HttpResponse> ReadAsync(string read, string user, string version = "")
    {
        using var lifetime = new ServerLifetime();
        var http = new DefaultHttpContext { Response = { Body = new MemoryStream() } };
        http.Request.QueryString = QueryString.Create("resourceVersion", version);
        var context = Requests.Context(new InMemoryObjects(), "", "configmaps", read == "continue" ? "list" : read,
            name: read == "get" ? "cached" : "", user: Requests.User(user));
        var request = new ApiRequest(http, default, context, []);
        var query = new ListQuery { ResourceVersion = version, Continue = read == "continue" ? new ContinueToken(-1, "a").Encode() : "" };
        var readers = new SlowReaders(TimeProvider.System);
        if (read == "watch")
        {
            Task watching = new WatchVerb(_storage.Caches, TimeProvider.System, lifetime, readers)
                .HandleAsync(request, query with { Watch = true });
            while (!watching.IsCompleted && http.Response.Body.Length == 0) await Task.Delay(10);
            lifetime.Drain();
            await watching;
        }
        else if (read == "get") await new GetVerb(_storage.Caches).HandleAsync(request);
        else await new ListVerb(_storage.Caches, _storage.Compactor, readers).HandleAsync(request, query);
        await http.Response.BodyWriter.FlushAsync();
        return http.Response;
    }

    private static string Sent(HttpResponse response) => Encoding.UTF8.GetString(((MemoryStream)response.Body).ToArray());
}
