using System.Text.Json;
using MiniKube.Machinery.Api.Schema;

namespace MiniKube.ControlPlane.ApiServer.Webhooks;

/// <summary>Explains why an AdmissionReview or a ConversionReview cannot be decoded, without the names of .NET types.</summary>
internal static class ReviewErrors
{
    public static string Describe(ReadOnlySpan<byte> json, JsonException error)
    {
        if (error.InnerException is JsonException syntax)
            return $"couldn't get version/kind; json parse error: {JsonSyntax.Describe(json) ?? syntax.Message}";
        // An error in an item of a list or a map is reported for the whole field.
        string field = string.Join('.', (error.Path ?? "").Split('[')[0].Split('.').Skip(1)
            .Take(error.Path?.StartsWith("$.response.auditAnnotations", StringComparison.Ordinal) == true ? 2 : 3));
        return error.InnerException is FormatException ? $"illegal base64 data in {field}: it must be {Expected(field)}" : WrongType(field);
    }

    /// <param name="field">Empty for the whole review.</param>
    public static string WrongType(string field) =>
        $"json: cannot unmarshal {(field.Length > 0 ? field : "the review")}: it must be {Expected(field)}";

    private static string Expected(string field) => field switch
    {
        "" or "response" or "response.result" => "an object",
        "response.allowed" => "true or false",
        "response.patch" => "a string with the JSON patch encoded in base64",
        "response.patchType" => "the string \"JSONPatch\"",
        "response.warnings" => "an array of strings",
        "response.auditAnnotations" => "an object whose values are strings",
        "response.convertedObjects" => "an array of objects",
        _ => "a string",
    };
}
