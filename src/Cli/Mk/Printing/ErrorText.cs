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
            "Invalid" when status.Details is null or { Kind: null or "", Name: null or "", Causes: null or [] } =>
                $"The request is invalid: {status.Message}",
            "Invalid" when status.Details is { Kind: null or "", Name: null or "", Causes: [var cause] } =>
                $"The request is invalid: {cause.Field}: {cause.Message}",
            "Invalid" when status.Details?.Causes is { Count: > 1 } causes =>
                $"The {status.Details.Kind} \"{status.Details.Name}\" is invalid: \n"
                    + string.Join('\n', causes.Select(c => $"* {c.Field}: {c.Message}")),
            "Invalid" =>
                $"The {status.Details?.Kind} \"{status.Details?.Name}\" is invalid: {string.Join(", ", (status.Details?.Causes ?? []).Select(c => $"{c.Field}: {c.Message}"))}",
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
}
