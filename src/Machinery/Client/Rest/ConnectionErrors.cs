using System.Security.Authentication;
using MiniKube.Machinery.Portability;

namespace MiniKube.Machinery.Client.Rest;

/// <summary>Classifies connection errors.</summary>
internal static class ConnectionErrors
{
    /// <summary>Whether no part of the request can have reached a server: the connection was refused, or it broke during the TLS handshake,
    /// as it does behind a load balancer without servers. A certificate that is not trusted is different, because retrying does not
    /// help.</summary>
    public static bool NothingSent(HttpRequestException error) => error.HttpRequestError switch
    {
        HttpRequestError.ConnectionError or HttpRequestError.NameResolutionError => true,
        HttpRequestError.SecureConnectionError => error.InnerException is IOException and not { InnerException: AuthenticationException },
        _ => false,
    };

    /// <summary>Whether the server could not be reached or disappeared, as opposed to one that answered with an error.</summary>
    public static bool IsAbsence(Exception error) => error is HttpRequestException or IOException;

    /// <summary>The message, with that of the inner exception if the outer one only refers to it.</summary>
    public static string Describe(Exception error) =>
        error is HttpRequestException { InnerException: not null } && error.Message.Contains("inner exception", StringComparison.Ordinal)
            ? $"{error.Message.Replace(", see inner exception.", "", StringComparison.Ordinal)}: {ConnectionFailure.CauseOf(error).Message}"
            : error.Message;
}
