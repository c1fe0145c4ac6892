namespace MiniKube.Testing.Host.Certificates;

/// <summary>Why a Certificate or an issuer is not ready. It becomes the object's condition.</summary>
internal sealed class NotReadyException(string reason, string message, Exception? inner = null) : Exception(message, inner)
{
    public string Reason => reason;

    public static NotReadyException Unsupported(string what) =>
        new("Unsupported", $"MiniKube's stand-in for cert-manager does not support {what}");

    public static NotReadyException Invalid(string message, Exception? inner = null) => new("BadConfig", message, inner);
}
