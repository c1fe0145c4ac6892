namespace MiniKube.ControlPlane.ApiServer.Webhooks;

/// <param name="PostAsync">Makes the call, with a timeout of its own each time. It throws a <see cref="WebhookException"/> if it fails.
/// </param>
internal sealed record InterceptedCall(Uri Url, ReadOnlyMemory<byte> Review, Func<Task<byte[]>> PostAsync);

/// <summary>Lets a program that embeds the server delay or repeat the calls of admission and conversion webhooks.</summary>
internal sealed class WebhookInterception
{
    /// <summary>Always null in <c>mk-apiserver</c>.</summary>
    public Func<InterceptedCall, CancellationToken, Task<byte[]>>? Handler { get; set; }
}
