using MiniKube.Machinery.Api.Errors;

namespace MiniKube.ControlPlane.ApiServer.Webhooks;

/// <summary>A webhook cannot be called, or its response is not valid. The message says why.</summary>
public sealed class WebhookException(string message, Exception? inner = null) : Exception(LongText.Shorten(message), inner)
{
    /// <summary>The webhook has responded, but the response is too large to be read, or is a malformed refusal. Users can cause that with a
    /// value that the webhook quotes, so this failure must not be ignored.</summary>
    public bool MayBeRefusal { get => field || IsTooLarge; init; }

    /// <summary>The response, or an object in it, exceeds a limit of this server.</summary>
    public bool IsTooLarge { get; init; }
}
