using System.Buffers.Text;
using System.Text.Json.Nodes;
using MiniKube.Testing.Connecting;
using MiniKube.Testing.Objects;
using MiniKube.Testing.Reporting;

namespace MiniKube.Cli.Mk.Exploring;

/// <summary>What must stay out of reports from the start. The search adds the Secrets that its clusters store.</summary>
internal static class HiddenValues
{
    /// <param name="variables">The values of <c>--env</c>. An object's name, as in <c>WATCH_NAMESPACE=shop</c>, is no secret.</param>
    /// <param name="manifests">A Secret among them that is refused is never stored, but the refusal may quote it.</param>
    public static SecretValues Of(IEnumerable<string> variables, IReadOnlyList<Manifest> manifests)
    {
        var hidden = new SecretValues();
        foreach (var value in variables.Except(manifests.Select(item => item.Name)).Where(value => !RepeatLine.IsPublic(value)))
            hidden.AddText(value);
        foreach (var secret in manifests.Where(item => item.Kind == "Secret").Select(item => Json.Parse(item.Text)))
        {
            foreach (var value in Values(secret, "stringData").Concat(Values(secret, "data"))) hidden.AddText(value);
            foreach (var value in Values(secret, "data").Where(value => Base64.IsValid(value))) hidden.Add(value);
        }

        return hidden;
    }

    private static IEnumerable<string> Values(JsonNode secret, string field) =>
        (secret[field] as JsonObject)?.Select(member => $"{member.Value}") ?? [];
}
