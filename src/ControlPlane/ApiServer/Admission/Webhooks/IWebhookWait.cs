namespace MiniKube.ControlPlane.ApiServer.Admission.Webhooks;

/// <summary>An optional feature of a request that takes over its waits for admission webhooks, and may free its seats meanwhile.</summary>
public interface IWebhookWait
{
    Task WaitAsync(Task response);
}
