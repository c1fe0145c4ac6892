using Microsoft.Extensions.Time.Testing;
using MiniKube.ApiServer.Tests.Fakes;
using MiniKube.ControlPlane.ApiServer.Admission;
using MiniKube.ControlPlane.ApiServer.Objects;
using MiniKube.ControlPlane.ApiServer.Requests;
using MiniKube.Machinery.Api.Errors;

namespace MiniKube.ApiServer.Tests.Admission;

/// <summary>A quota admits one request after the other: each has to see what the one before it has written.</summary>
public sealed class QuotaLockTests
{
    private readonly FakeTimeProvider _time = new(Requests.Now);
    private readonly InMemoryObjects _objects = new();
    private readonly ResourceQuotaPlugin _plugin;

    public QuotaLockTests()
    {
        _objects.With("", "resourcequotas",
            """{"metadata":{"name":"q","namespace":"default"},"spec":{"hard":{"count/configmaps":"1","count/secrets":"1"}}}""");
        _plugin = new ResourceQuotaPlugin(_objects);
    }

    [Fact]
    public async Task Requests_at_the_same_time_do_not_exceed_a_quota()
    {
        var first = await BeginAsync("configmaps", "a");
        var waiting = BeginAsync("configmaps", "b");
        Assert.False(waiting.IsCompleted);

        _objects.With("", "configmaps", """{"metadata":{"name":"a","namespace":"default"}}""");
        first.Context.EndWrite();
        Assert.Contains("exceeded quota: q", (await Assert.ThrowsAsync<StatusException>(() => waiting)).Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_request_waits_for_those_of_its_kind_and_not_forever()
    {
        var first = await BeginAsync("configmaps", "a");
        (await BeginAsync("secrets", "a")).Context.EndWrite();
        var waiting = BeginAsync("configmaps", "b");
        _time.Advance(TimeSpan.FromSeconds(10));
        var failure = await Assert.ThrowsAsync<StatusException>(() => waiting);
        Assert.Equal((500, "Internal error occurred: resource quota evaluation timed out"), (failure.Code, failure.Message));

        first.Context.EndWrite();
        await BeginAsync("configmaps", "c");
    }

    [Fact]
    public async Task A_quota_that_has_just_been_deleted_refuses_nothing()
    {
        var write = Write("configmaps", "a", new InMemoryObjects());
        await _plugin.ValidateAsync(write, default);
    }

    /// <returns>The request, which has yet to be written.</returns>
    private async Task<AdmissionAttributes> BeginAsync(string resource, string name)
    {
        var write = Write(resource, name, _objects);
        write.Context.BeginWrite();
        await _plugin.ValidateAsync(write, default);
        return write;
    }

    private AdmissionAttributes Write(string resource, string name, InMemoryObjects present) => new()
    {
        Context = Requests.Context(present, "", resource, time: _time),
        Operation = AdmissionOperation.Create,
        Object = new ApiObject(Requests.Json($$$"""{"metadata":{"name":"{{{name}}}"}}""")),
    };
}
