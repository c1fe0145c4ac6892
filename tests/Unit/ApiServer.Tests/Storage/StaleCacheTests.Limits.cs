using System.Text.Json.Nodes;
using Google.Protobuf;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Time.Testing;
using MiniKube.ApiServer.Tests.Fakes;
using MiniKube.ControlPlane.ApiServer.FlowControl;
using MiniKube.ControlPlane.ApiServer.Objects;
using MiniKube.ControlPlane.ApiServer.Protections.Users;
using MiniKube.ControlPlane.ApiServer.Registry;
using MiniKube.ControlPlane.ApiServer.Requests;
using MiniKube.ControlPlane.ApiServer.Storage;
using MiniKube.Machinery.Api.Errors;

namespace MiniKube.ApiServer.Tests.Storage;

public sealed partial class StaleCacheTests
{
    private int _conversions;

    [Fact]
    public async Task A_user_works_on_one_object_with_very_many_values_at_a_time()
    {
        ResourceDescriptor custom = await AddCustomAsync();
        await SetAsync("cached", new string(',', 190_000));
        var shares = new RequestShares();

        await DeleteDryAsync(custom, shares);

        Assert.Equal(429, (await Assert.ThrowsAsync<StatusException>(() => DeleteDryAsync(custom, shares))).Code);
        Assert.Equal(1, _conversions);
    }

    [Fact]
    public async Task An_object_is_counted_before_it_gets_the_defaults_of_another_version()
    {
        ResourceDescriptor custom = await AddCustomAsync();
        var obj = new ApiObject(new JsonObject());

        await Assert.ThrowsAsync<StatusException>(async () =>
            await VersionConversion.ConvertAsync(obj, custom, custom, default, Features.NoMemory));

        Assert.Equal(0, _conversions);
    }

    [Theory]
    [InlineData('\n')]
    [InlineData('\r')]
    [InlineData('\u0085')]
    [InlineData('\u2028')]
    [InlineData('\u2029')]
    public async Task Every_line_of_YAML_counts_as_a_value(char lineBreak)
    {
        RequestContext c = Context(await AddCustomAsync());
        byte[] body = System.Text.Encoding.UTF8.GetBytes(new string(lineBreak, 5000));

        Assert.Equal(4, new RequestCosts(_storage.Caches).SeatsOf(new DefaultHttpContext().Request, c, body));
    }

    [Fact]
    public async Task Every_nested_list_of_YAML_counts_as_a_value()
    {
        RequestContext c = Context(await AddCustomAsync());
        var http = new DefaultHttpContext { Request = { ContentType = "application/yaml" } };
        byte[] body = System.Text.Encoding.UTF8.GetBytes(string.Concat(Enumerable.Repeat("- - - - - - - - - - a\n", 500)));

        Assert.Equal(4, new RequestCosts(_storage.Caches).SeatsOf(http.Request, c, body));
    }

    [Theory]
    [InlineData("", "1200", 4)] // empty containers
    [InlineData("", "FF7F", 4)] // malformed
    [InlineData("1000", "1200", 4)] // after a wrong wire type
    [InlineData("72934E22904E", "4141", 4)] // packed supplementalGroups
    [InlineData("1A904E", "4141", 1)] // one string
    public void The_values_of_protobuf_are_counted(string start, string repeated, int seats)
    {
        RequestContext c = Requests.Context(new InMemoryObjects(), "", "pods");
        byte[] spec = Convert.FromHexString(start + string.Concat(Enumerable.Repeat(repeated, 5000)));
        byte[] body = [.. "k8s\0"u8, .. SecondField(SecondField(spec))];

        Assert.Equal(seats, new RequestCosts(_storage.Caches).SeatsOf(new DefaultHttpContext().Request, c, body));

        static byte[] SecondField(byte[] content) =>
            [0x12, .. new Google.Protobuf.WellKnownTypes.BytesValue { Value = ByteString.CopyFrom(content) }.ToByteArray().AsSpan(1)];
    }

    [Fact]
    public async Task A_small_object_with_many_values_needs_the_seats_of_a_large_one()
    {
        await SetAsync("cached", new string(',', 5000));
        RequestContext c = Context(await AddCustomAsync());
        var (costs, request) = (new RequestCosts(_storage.Caches), new DefaultHttpContext().Request);

        Assert.Equal(4, costs.SeatsOf(request, c, [.. Enumerable.Repeat((byte)',', 5000)]));
        Assert.Equal(4, costs.SeatsOf(request, c.For("patch", "default", "cached"), []));
    }

    [Fact]
    public async Task Dry_runs_do_not_convert_a_stored_object_again()
    {
        ResourceDescriptor custom = await AddCustomAsync();

        await DeleteDryAsync(custom, new());
        await DeleteDryAsync(custom, new());
        await Assert.ThrowsAsync<StatusException>(
            () => _storage.Registry.CreateAsync(Context(custom).AsDryRun(), Named("cached"), NoAdmission.Instance, default));

        Assert.Equal(1, _conversions);
    }

    [Fact]
    public async Task An_update_that_is_always_overtaken_ends_after_a_minute()
    {
        var (time, attempts) = (new FakeTimeProvider(), 0);
        var request = new UpdateRequest { Namespace = "default", Name = "cached", Change = OvertakeAsync };

        var refusal = await Assert.ThrowsAsync<StatusException>(
            () => _storage.Registry.UpdateAsync(Context(StoredObjects.ConfigMaps, time), request, NoAdmission.Instance, default));

        Assert.Equal(504, refusal.Code);

        async ValueTask<ApiObject> OvertakeAsync(ApiObject? old)
        {
            Assert.InRange(++attempts, 1, 3);
            time.Advance(TimeSpan.FromSeconds(20));
            await SetAsync("cached", $"{attempts}");
            return Named("cached");
        }
    }

    [Fact]
    public async Task A_kind_can_refuse_a_new_object_after_admission()
    {
        RequestContext c = Context(StoredObjects.ConfigMaps with { Strategy = new Removed() });

        var refusal = await Assert.ThrowsAsync<StatusException>(
            () => _storage.Registry.CreateAsync(c, Named("new"), NoAdmission.Instance, default));

        Assert.Equal(405, refusal.Code);
    }

    private sealed class Removed : ResourceStrategy
    {
        public override ValueTask<CreationParent?> ConfirmCreateAsync(RequestContext c, CancellationToken cancellationToken) =>
            throw ApiErrors.MethodNotAllowed();
    }

    private static ApiObject Named(string name) => new(Requests.Json($$"""{"metadata":{"name":"{{name}}"} }"""));

    private Task<DeleteResult> DeleteDryAsync(ResourceDescriptor resource, RequestShares shares)
    {
        RequestContext c = Context(resource).AsDryRun();
        c.CountMemory(shares.Open(c.User));
        return _storage.Registry.DeleteAsync(c, "default", "cached", new(), NoAdmission.Instance, default);
    }

    private async Task<ResourceDescriptor> AddCustomAsync()
    {
        ResourceDescriptor custom = StoredObjects.ConfigMaps with
        {
            Type = StoredObjects.ConfigMaps.Type with { Version = "v2", LazySchema = new(StoredObjects.ConfigMaps.Schema) },
            StoredAs = new StoredForm("configmaps", obj => obj, Count),
        };
        _storage.Caches.Add([custom]);
        await _storage.Caches.LoadAsync(_storage.Caches.For(custom), default);
        return custom;

        JsonObject Count(JsonObject obj)
        {
            _conversions++;
            return obj;
        }
    }

    private RequestContext Context(ResourceDescriptor resource, TimeProvider? time = null) => new()
    {
        User = Requests.User("alice"),
        Verb = "update",
        Resource = resource,
        Namespace = "default",
        Time = time ?? TimeProvider.System,
        Objects = new InMemoryObjects(),
        Writer = new InMemoryObjects(),
        Services = _app.Services,
    };
}
