using System.Security.Authentication;

namespace MiniKube.Machinery.Portability;

/// <summary>Finds the message that says why a connection has failed.</summary>
public static class ConnectionFailure
{
    /// <summary>The exception that <paramref name="failure"/> wraps. That of a handshake only says "see inner exception", so this
    /// looks further, and finds for example why a certificate was refused.</summary>
    public static Exception CauseOf(Exception failure) =>
        failure.InnerException is AuthenticationException ? failure.GetBaseException() : failure.InnerException ?? failure;
}
