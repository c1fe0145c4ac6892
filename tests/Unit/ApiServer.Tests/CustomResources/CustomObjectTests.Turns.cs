using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Time.Testing;
using MiniKube.ApiServer.Tests.Fakes;
using MiniKube.ControlPlane.ApiServer.FlowControl;
using MiniKube.ControlPlane.ApiServer.Objects.Protections;
using MiniKube.ControlPlane.ApiServer.Registry;
using MiniKube.ControlPlane.ApiServer.Requests;
using MiniKube.ControlPlane.ApiServer.Requests.Protections;
using MiniKube.Machinery.Api.Types.ApiExtensions;

namespace MiniKube.ApiServer.Tests.CustomResources;

public sealed partial class CustomObjectTests
{
    [Theory]
    [InlineData(""" "pattern":"[a-z]{1,253}x$" """)]
    [InlineData(""" "x-kubernetes-validations":[{"rule":"self.replace('a', self) != ''"}] """)]
    [InlineData(""" "x-kubernetes-validations":[{"rule":"self.matches('[a-z]{1,253}x$')"}] """)]
    public async Task An_expensive_check_waits_for_its_turn_and_has_the_same_result(string check)
    {
        var c = Context(Describe($$"""{"spec":{"type":"string","maxLength":2000,{{check}} } }"""));
        int Errors(int length) => c.Resource.Strategy.ValidateSubresourceUpdate(
            c, "status", Thing($"\"spec\":\"{new string('a', length)}x\""), Thing("\"status\":1")).Count();

        Assert.Equal(0, await ExpectTurnAsync(LongWork.Expressions, () => Errors(1), () => Errors(1900)));
    }

    [Fact]
    public void Many_defaults_are_not_applied_after_the_client_has_gone()
    {
        var things = Describe("""{"spec":{"type":"array","items":{"type":"object","properties":{"a":{"type":"integer","default":1}}}}}""");
        var context = new RequestContext
        {
            User = Requests.User("alice"),
            Verb = "create",
            Resource = things,
            Time = TimeProvider.System,
            Objects = null!,
            Writer = null!,
            Services = null!,
            Cancellation = new CancellationToken(true),
        };
        var obj = Thing($"\"spec\":[{string.Join(',', Enumerable.Repeat("{}", 5000))}]");
        Assert.Throws<OperationCanceledException>(() => DocumentRules.Receive(context, obj, null));
    }

    [Fact]
    public void An_expensive_check_does_not_run_after_its_client_has_gone()
    {
        var schema = Describe("""{"spec":{"type":"string","pattern":"[a-z]{1,253}x$"} }""").Schema;
        var document = Thing($"\"spec\":\"{new string('a', 1900)}x\"").Document;
        Assert.Throws<OperationCanceledException>(() => ExpensiveSchemas.Validate(document, null, schema, new CancellationToken(true)));
    }

    [Theory]
    [InlineData(10, 1)]
    [InlineData(5000, 4)]
    public void A_small_body_needs_the_seats_of_its_defaults(int values, int seats)
    {
        var c = Context(Describe($$"""{"spec":{"type":"array","default":[{{string.Join(',', new int[values])}}]} }"""));
        Assert.Equal(seats, new RequestCosts(null!).SeatsOf(new DefaultHttpContext().Request, c, [.. "{}"u8]));
    }

    [Fact]
    public void One_time_defaults_are_not_multiplied_by_the_defaults_of_an_unrelated_list()
    {
        var c = Context(Describe($$"""
            {"spec":{"type":"array","default":[{{string.Join(',', new int[300])}}]},
             "list":{"type":"array","items":{"type":"array","default":[{{string.Join(',', new int[18])}}]} } }
            """));
        Assert.Equal(1, new RequestCosts(null!).SeatsOf(new DefaultHttpContext().Request, c, [.. "{}"u8]));
    }

    [Fact]
    public async Task A_response_that_pauses_the_server_delays_only_the_next_one_of_its_namespace()
    {
        var time = new FakeTimeProvider();
        var client = FakeWebhook.Clients(_objects, time).For(new WebhookClientConfig { Url = "https://example.com" });
        var response = new byte[200_000];
        await Assert.ThrowsAsync<FormatException>(() => client.ParseAsync(response, CollectAndFail, "a").AsTask());

        var next = client.ParseAsync(response, () => true, "a").AsTask();
        Assert.True(await client.ParseAsync(response, () => true, "b"));
        Assert.False(next.IsCompleted);
        time.Advance(TimeSpan.FromHours(1));
        Assert.True(await next);

        static bool CollectAndFail()
        {
            var until = GC.GetTotalPauseDuration() + TimeSpan.FromMilliseconds(1);
            while (GC.GetTotalPauseDuration() < until) GC.Collect();
            throw new FormatException();
        }
    }

    [Fact]
    public async Task A_short_response_with_many_values_is_parsed_outside_the_thread_pool()
    {
        var client = FakeWebhook.Clients(_objects).For(new WebhookClientConfig { Url = "https://example.com" });
        byte[] response = [.. Enumerable.Repeat((byte)',', 20_000)];
        Assert.False(await Task.Run(() => client.ParseAsync(response, () => Thread.CurrentThread.IsThreadPoolThread).AsTask()));
    }
}
