using MiniKube.ControlPlane.ApiServer.FlowControl;
using MiniKube.ControlPlane.ApiServer.Requests;
using MiniKube.Machinery.Hosting.Health;

namespace MiniKube.ControlPlane.ApiServer.Protections.Users;

/// <summary>Frees the seats of components while they wait for a slow admission webhook. They write in many namespaces at a time, so a
/// webhook that hangs in some of them would otherwise block their requests for all others.</summary>
internal sealed class WebhookWaits(TimeProvider time)
{
    /// <summary>Each call can need a socket, so further ones keep their seats. <see cref="RequestContext.Hold"/> limits memory.</summary>
    private readonly FairShares<string> _calls = new(1000);

    /// <summary>Returns the request's <see cref="RequestContext.WaitForWebhook"/>.</summary>
    public Func<Task, Task>? For(RequestContext c, AdmittedRequest? admitted) =>
        admitted is not null && RequestShares.IsComponent(c.User) ? call => WaitAsync(call, c.Namespace, admitted) : null;

    private async Task WaitAsync(Task call, string ns, AdmittedRequest admitted)
    {
        using IDisposable? slot = _calls.TryTake(ns);
        await (slot is null ? call : admitted.WaitForOtherServerAsync(call, time));
    }
}
