using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Api.Meta;

namespace MiniKube.Cli.Mk.Printing;

/// <summary>Formats an error of the server like kubectl.</summary>
public static class ErrorText
{
    public static string Of(StatusException error)
    {
        var status = error.Status;
        return status.Reason switch
        {
            "Invalid" => Invalid(status),
            "Unauthorized" => $"error: You must be logged in to the server ({status.Message})",
            { Length: > 0 } reason => $"Error from server ({reason}): {status.Message}",
            _ => $"Error from server: {status.Message}",
        };
    }

    /// <param name="doing">Printed before the message, such as <c>error when creating "web.yaml": </c>.</param>
    public static string Of(StatusException error, string doing) =>
        string.IsNullOrEmpty(error.Status.Reason)
            ? $"Error from server: {doing}{error.Status.Message}"
            : $"Error from server ({error.Status.Reason}): {doing}{error.Status.Message}";

    private static string Invalid(Status status)
    {
        List<string> causes = [.. (status.Details?.Causes ?? []).Select(c => $"{c.Field}: {c.Message}").Distinct()];
        var isNamed = status.Details is not (null or { Kind: null or "", Name: null or "" });
        var subject = isNamed ? $"The {status.Details!.Kind} \"{status.Details.Name}\" is invalid" : "The request is invalid";
        return causes switch
        {
            [] => isNamed ? subject : $"{subject}: {status.Message}",
            [var only] => $"{subject}: {only}",
            _ => $"{subject}: \n* {string.Join("\n* ", causes)}",
        };
    }
}
