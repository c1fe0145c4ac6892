using MiniKube.ControlPlane.ApiServer.Admission.Webhooks;
using MiniKube.ControlPlane.ApiServer.FlowControl;
using MiniKube.ControlPlane.ApiServer.Identity;
using MiniKube.ControlPlane.ApiServer.Requests;
using MiniKube.Machinery.Limits;

namespace MiniKube.ControlPlane.ApiServer.Protections.Users;

/// <summary>Frees the seats of components while they wait for a slow admission webhook. They write in many namespaces at a time, so a
/// webhook that hangs in some of them would otherwise block their requests for all others.</summary>
internal sealed class WebhookWaits(TimeProvider time)
{
    public static readonly Limit Calls = new("webhook-calls-without-seats", 1000, "calls")
    {
        IsForTenants = true,
        Rule = "Writes of components give up their seats after waiting a second for an admission webhook. Each call can need"
            + " a socket, so a namespace may have a quarter of what is free. Further ones keep their seats.",
        InKubernetes = "A request keeps its seats while it waits for a webhook.",
    };

    private readonly SharedBudget<string> _calls = new(Calls, Share.OfWhatIsFree());

    /// <returns>Null if the request keeps its seats.</returns>
    public IWebhookWait? For(RequestContext c, AdmittedRequest admitted) =>
        Callers.IsComponent(c.User) ? new Wait(_calls, c.Namespace, admitted, time) : null;

    private sealed class Wait(SharedBudget<string> calls, string ns, AdmittedRequest admitted, TimeProvider time) : IWebhookWait
    {
        public async Task WaitAsync(Task response)
        {
            using IDisposable? slot = calls.TryTake(ns);
            await (slot is null ? response : admitted.WaitForOtherServerAsync(response, time));
        }
    }
}
