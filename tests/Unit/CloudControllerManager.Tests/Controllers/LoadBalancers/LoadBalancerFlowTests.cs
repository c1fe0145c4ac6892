using System.Text;
using System.Text.Json.Nodes;
using Microsoft.Extensions.Time.Testing;
using MiniKube.ControlPlane.CloudControllerManager.Providers.Local;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Machinery.Client.Rest;

namespace MiniKube.CloudControllerManager.Tests.Controllers.LoadBalancers;

public sealed class LoadBalancerFlowTests
{
    private const string Finalizer = "service.kubernetes.io/load-balancer-cleanup";

    [Fact]
    public async Task ALoadBalancerFollowsItsServiceAndTheNodes()
    {
        var cloud = new TestCloud();
        await using var world = new CloudWorld(cloud);
        await world.AddServiceAsync("other", new ServiceSpec { LoadBalancerClass = "example.com/other" });
        await world.AddServiceAsync("web");
        await world.Api.UntilAsync(() => world.AddressOf("web") == "web.example", "an address");
        await world.EventAsync("UnAvailableLoadBalancer");
        await world.EventAsync("EnsuredLoadBalancer");
        Assert.Equal(Finalizer, CloudWorld.Text(world.Find("services", "web")!["metadata"]!["finalizers"]![0]));

        await world.AddNodeAsync("node-1");
        await world.EventAsync("UpdatedLoadBalancer");
        Assert.Equal("node-1", Assert.Single(cloud.Balancers["web"].Nodes).Name);

        await world.PatchAsync<Service>("default", "web", """{"spec":{"type":"ClusterIP"}}""");
        await world.EventAsync("DeletedLoadBalancer");
        await world.Api.UntilAsync(() => world.AddressOf("web") == "", "no address");
        Assert.Empty(cloud.Balancers);

        await world.PatchAsync<Service>("default", "web", """{"spec":{"type":"LoadBalancer"}}""");
        await world.Api.UntilAsync(() => world.AddressOf("web") == "web.example", "an address again");
        await world.DeleteServiceAsync("web");
        await world.Api.UntilAsync(() => world.Find("services", "web") is null, "the Service gone");
        Assert.Empty(cloud.Balancers);
    }

    [Fact]
    public async Task ADeletedServiceThatAnotherFinalizerKeepsLosesItsAddress()
    {
        await using var world = new CloudWorld(new TestCloud());
        await world.AddServiceAsync("web");
        await world.Api.UntilAsync(() => world.AddressOf("web") == "web.example", "an address");
        await world.PatchAsync<Service>("default", "web", $$$"""{"metadata":{"finalizers":["{{{Finalizer}}}","example.com/keep"]}}""");
        await world.DeleteServiceAsync("web");
        await world.EventAsync("DeletedLoadBalancer");
        Assert.NotNull(world.Find("services", "web"));
        Assert.Equal("", world.AddressOf("web"));
    }

    [Fact]
    public async Task ARefusalIsInAnEventAndInTheStatus()
    {
        var cloud = new TestCloud { Refusal = "over quota" };
        await using var world = new CloudWorld(cloud);
        await world.AddServiceAsync("web");
        await world.EventAsync("SyncLoadBalancerFailed", "Error syncing load balancer: failed to ensure load balancer: over quota");
        await world.Api.UntilAsync(
            () => CloudWorld.Text(world.Find("services", "web")!["status"]?["conditions"]?[0]?["message"])
                .Contains("over quota", StringComparison.Ordinal),
            "a condition");

        cloud.Refusal = null;
        await world.PatchAsync<Service>("default", "web", """{"metadata":{"annotations":{"example.com/size":"small"}}}""");
        await world.Api.UntilAsync(
            () => world.AddressOf("web") == "web.example"
                && world.Find("services", "web")!["status"]!["conditions"] is not JsonArray { Count: > 0 },
            "an address and no condition");
    }

    [Fact]
    public async Task ALongRefusalIsShortened()
    {
        await using var world = new CloudWorld(new TestCloud { Refusal = new string('x', 100_000) });
        await world.AddServiceAsync("web");
        await world.Api.UntilAsync(() => Message().Length > 0, "a condition");
        Assert.InRange(Message().Length, 1, 2000);

        string Message() => CloudWorld.Text(world.Find("services", "web")!["status"]?["conditions"]?[0]?["message"]);
    }

    [Fact]
    public async Task WhatOthersRemoveFromAServiceIsWrittenAgainAndWhatTheyAddStays()
    {
        var cloud = new TestCloud { Refusal = "over quota" };
        await using var world = new CloudWorld(cloud);
        await world.AddServiceAsync("web");
        await world.EventAsync("SyncLoadBalancerFailed");
        await WriteStatusAsync("""
            {"status":{"conditions":[{"type":"example.com/Mine","status":"True","reason":"Set","message":"",
            "lastTransitionTime":"2026-01-01T00:00:00Z"}]}}
            """);
        cloud.Refusal = null;
        await world.PatchAsync<Service>("default", "web", """{"metadata":{"annotations":{"example.com/size":"small"}}}""");
        await world.Api.UntilAsync(() => world.AddressOf("web") == "web.example", "an address");

        await WriteStatusAsync("""{"status":{"loadBalancer":null}}""");
        await world.PatchAsync<Service>("default", "web", """{"metadata":{"finalizers":null}}""");
        await world.Api.UntilAsync(
            () => world.AddressOf("web") == "web.example"
                && world.Find("services", "web")!["metadata"]!["finalizers"] is JsonArray { Count: 1 },
            "the address and the finalizer again");
        var conditions = world.Find("services", "web")!["status"]!["conditions"]!.AsArray();
        Assert.Contains(conditions, c => CloudWorld.Text(c!["type"]) == "example.com/Mine");

        Task WriteStatusAsync(string patch) => world.Client.Resource<Service>().PatchAsync("default", "web", PatchKind.StrategicMerge,
            Encoding.UTF8.GetBytes(patch), "status", CancellationToken.None);
    }

    [Fact]
    public async Task AServiceCannotKeepItsAddressByRemovingTheFinalizer()
    {
        await using var world = new CloudWorld(new TestCloud());
        await world.AddServiceAsync("web");
        await world.Api.UntilAsync(() => world.AddressOf("web") == "web.example", "an address");
        await world.PatchAsync<Service>("default", "web", """{"metadata":{"finalizers":null},"spec":{"type":"ClusterIP"}}""");
        await world.EventAsync("DeletedLoadBalancer");
        Assert.Equal("", world.AddressOf("web"));
    }

    [Fact]
    public async Task AServiceCannotKeepItsLoadBalancerByKeepingTheCondition()
    {
        var cloud = new TestCloud();
        await using var world = new CloudWorld(cloud);
        await world.AddServiceAsync("web");
        await world.EventAsync("EnsuredLoadBalancer");
        cloud.Refusal = "over quota";
        await world.PatchAsync<Service>("default", "web", """{"metadata":{"annotations":{"example.com/size":"large"}}}""");
        await world.Api.UntilAsync(() => HasCondition(world.Find("services", "web")!), "a condition");
        var refused = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        world.Api.OnWrite += (type, o) =>
        {
            if (type.Kind != "Service") return;
            // The API server clears the addresses when the type changes.
            o["status"]!["loadBalancer"] = new JsonObject();
            if (HasCondition(o)) return;
            refused.TrySetResult();
            throw ApiErrors.BadRequest("refused");
        };

        await world.PatchAsync<Service>("default", "web", """{"spec":{"type":"ClusterIP"}}""");

        await refused.Task.WaitAsync(TimeSpan.FromMinutes(5));
        Assert.Empty(cloud.Balancers);

        static bool HasCondition(JsonObject service) => service["status"]?["conditions"] is JsonArray { Count: > 0 };
    }

    [Fact]
    public async Task AWaitingServiceIsWokenEvenIfTheOtherKeepsItsFinalizer()
    {
        var (cloud, api) = (new TestCloud(), new InMemoryApi());
        api.OnWrite += (type, o) =>
        {
            if (type.Kind != "Service" || CloudWorld.Text(o["metadata"]!["name"]) != "web") return;
            // The loss of an address would wake the other Service too.
            o["status"] = new JsonObject();
            if (CloudWorld.Text(o["spec"]!["type"]) == "ClusterIP" && o["metadata"]!["finalizers"] is not JsonArray { Count: > 0 })
                throw ApiErrors.BadRequest("refused");
        };
        await using var world = new CloudWorld(cloud, api, time: new FakeTimeProvider());
        await world.AddServiceAsync("web");
        await api.UntilAsync(() => cloud.Balancers.ContainsKey("web"), "a load balancer");
        cloud.Refusal = "no address is free";
        await world.AddServiceAsync("waiting");
        await api.UntilAsync(() => world.Find("services", "waiting")!["status"]?["conditions"] is JsonArray { Count: > 0 }, "a condition");
        cloud.Refusal = null;

        await world.PatchAsync<Service>("default", "web", """{"spec":{"type":"ClusterIP"}}""");

        await api.UntilAsync(() => world.AddressOf("waiting") == "waiting.example", "an address");
    }

    [Theory]
    [InlineData("/services/web", Finalizer)]
    [InlineData("/services/web/status", "web.example")]
    public async Task NothingIsAddedToAServiceThatHasJustGotAClass(string path, string added)
    {
        var api = new InMemoryApi();
        using var webhook = new ClassSetter(api, path);
        await using var world = new CloudWorld(new TestCloud(), api, webhook);
        await world.AddServiceAsync("web");

        Assert.DoesNotContain(added, await webhook.Result.Task.WaitAsync(TimeSpan.FromMinutes(5)), StringComparison.Ordinal);
    }

    [Fact]
    public async Task TheNextLeaderKnowsWhichAddressesAreTakenAndGivesAFreedOneToWhoWaits()
    {
        var file = Path.GetTempFileName();
        await File.WriteAllTextAsync(file, "loadBalancerAddresses: [192.0.2.8/31]");
        var first = new CloudWorld(new LocalCloud(file));
        await first.AddServiceAsync("a");
        await first.AddServiceAsync("b");
        await first.Api.UntilAsync(() => first.AddressOf("a").Length > 0 && first.AddressOf("b").Length > 0, "two addresses");
        var (a, b) = (first.AddressOf("a"), first.AddressOf("b"));
        Assert.NotEqual(a, b);
        await first.DisposeAsync();

        await using var second = new CloudWorld(new LocalCloud(file), first.Api);
        await second.AddServiceAsync("c");
        await second.EventAsync("SyncLoadBalancerFailed", "all 2 addresses of the pool 192.0.2.8/31 are in use");
        Assert.Equal((a, b, ""), (second.AddressOf("a"), second.AddressOf("b"), second.AddressOf("c")));
        await second.DeleteServiceAsync("a");
        await second.Api.UntilAsync(() => second.AddressOf("c") == a, "the freed address");
        File.Delete(file);
    }

    [Fact]
    public async Task TheNextLeaderFreesTheAddressOfAFailingServiceThatDisappears()
    {
        var file = Path.GetTempFileName();
        await File.WriteAllTextAsync(file, "loadBalancerAddresses: [192.0.2.8/32]");
        var first = new CloudWorld(new LocalCloud(file));
        await first.AddServiceAsync("a");
        await first.Api.UntilAsync(() => first.AddressOf("a").Length > 0, "an address");
        await first.DisposeAsync();
        await first.PatchAsync<Service>("default", "a", """{"spec":{"loadBalancerIP":"invalid"}}""");

        await using var second = new CloudWorld(new LocalCloud(file), first.Api);
        await second.EventAsync("SyncLoadBalancerFailed", "invalid");
        // The controller does not add the finalizer again to a Service without IPv4.
        await second.PatchAsync<Service>("default", "a", """{"metadata":{"finalizers":null},"spec":{"ipFamilies":["IPv6"]}}""");
        await second.DeleteServiceAsync("a");
        await second.AddServiceAsync("b");
        await second.Api.UntilAsync(() => second.AddressOf("b") == "192.0.2.8", "the freed address");
        File.Delete(file);
    }

    [Fact]
    public async Task ANamespaceWhoseWritesHangDoesNotDelayOthers()
    {
        var api = new InMemoryApi();
        using var webhook = new HangingWebhook(api, "slow");
        await using var world = new CloudWorld(new TestCloud(), api, webhook);
        for (var i = 0; i < 10; i++) await world.AddServiceAsync($"s{i}", ns: "slow");
        await webhook.Called;

        await world.AddServiceAsync("web");

        await api.UntilAsync(() => world.AddressOf("web") == "web.example", "an address");
    }

    [Fact]
    public async Task TheProviderGetsOneCallAtATime()
    {
        var (calls, answer) = (0, new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously));
        await using var world = new CloudWorld(new TestCloud { Ensuring = EnsureAsync });
        await world.AddServiceAsync("a", ns: "one");
        await world.AddServiceAsync("b", ns: "two");
        await world.Api.UntilAsync(
            () => world.Api.All("events").Count(e => CloudWorld.Text(e["reason"]) == "EnsuringLoadBalancer") == 2, "two attempts");

        var concurrent = Volatile.Read(ref calls);
        answer.SetResult();

        Assert.InRange(concurrent, 0, 1);
        await world.Api.UntilAsync(() => world.AddressOf("a").Length > 0 && world.AddressOf("b").Length > 0, "two addresses");

        Task EnsureAsync()
        {
            Interlocked.Increment(ref calls);
            return answer.Task;
        }
    }

    /// <summary>Gives the Service a class just before a request for the path arrives.</summary>
    private sealed class ClassSetter(InMemoryApi api, string path) : DelegatingHandler(api)
    {
        /// <summary>The Service after the first such request.</summary>
        public TaskCompletionSource<string> Result { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

        protected override async Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
        {
            if (!request.RequestUri!.AbsolutePath.EndsWith(path, StringComparison.Ordinal))
                return await base.SendAsync(request, cancellationToken);
            await using var client = api.Client("user");
            var patch = new JsonObject { ["spec"] = new JsonObject { ["loadBalancerClass"] = "example.com/other" } };
            await client.Resource<Service>().PatchAsync("default", "web", PatchKind.Merge, patch, null, cancellationToken);
            var response = await base.SendAsync(request, cancellationToken);
            Result.TrySetResult(api.All("services")[0].ToJsonString());
            return response;
        }
    }
}
