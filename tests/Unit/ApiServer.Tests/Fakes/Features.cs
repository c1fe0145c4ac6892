using Microsoft.AspNetCore.Http;
using MiniKube.ControlPlane.ApiServer.Admission.Webhooks;
using MiniKube.ControlPlane.ApiServer.Composition;
using MiniKube.ControlPlane.ApiServer.Http.Pipeline;
using MiniKube.ControlPlane.ApiServer.Identity;
using MiniKube.ControlPlane.ApiServer.Requests;
using MiniKube.Machinery.Api.Errors;

namespace MiniKube.ApiServer.Tests.Fakes;

/// <summary>Sets the optional features of a request, and runs its stages.</summary>
internal static class Features
{
    /// <summary>Refuses every object.</summary>
    public static IRequestMemory NoMemory { get; } = new Memory(_ => throw ApiErrors.TooManyRequests());

    public static void CountMemory(this RequestContext c, IRequestMemory memory) => c.Features.Set(memory);

    public static void CountMemory(this RequestContext c, Action<long> hold) => c.CountMemory(new Memory(hold));

    public static void WaitForWebhooks(this RequestContext c, Func<Task, Task> wait) => c.Features.Set<IWebhookWait>(new Wait(wait));

    /// <summary>The stages from routing on, with protections.</summary>
    public static Handler Stages(this ResourceRequests resources, TimeProvider time) => Stage.Chain(
        RequestStages.All(new(null!, null!, null), new(null!, null!, [], null!, null!), resources, time, new() { MultiTenant = true })
            .SkipWhile(stage => stage.Name != "routing"));

    public static Task HandleAsync(this Handler stages, HttpContext http, RequestInfo info, UserInfo user, RequestTrace trace) =>
        RunAsync(stages, new Exchange(http, trace) { Info = info, User = user });

    private static async Task RunAsync(Handler stages, Exchange exchange) => await stages(exchange);

    private sealed class Memory(Action<long> hold) : IRequestMemory
    {
        public void Receive(long bytes) => throw new InvalidOperationException("the test has no body");

        public void Hold(long weight) => hold(weight);
    }

    private sealed class Wait(Func<Task, Task> wait) : IWebhookWait
    {
        public Task WaitAsync(Task response) => wait(response);
    }
}
