using System.Text.Json;

namespace MiniKube.Node.Proxy.Commands;

/// <summary>Reads the lists that the programs of iproute2 print. They omit the members that an entry does not have.</summary>
internal static class JsonListings
{
    /// <exception cref="CommandException">The program failed, or did not print JSON.</exception>
    public static async Task<List<JsonElement>> ListAsync(this ICommandRunner commands, string program, IReadOnlyList<string> arguments,
        CancellationToken cancellationToken)
    {
        var output = await commands.RequireAsync(program, ["-j", .. arguments], null, cancellationToken);
        try
        {
            return string.IsNullOrWhiteSpace(output) ? [] : [.. JsonElement.Parse(output).EnumerateArray()];
        }
        catch (JsonException e)
        {
            throw new CommandException($"{program} {string.Join(' ', arguments)}: {e.Message}");
        }
    }

    /// <summary>The text of a nested member; empty if there is none.</summary>
    public static string Text(this JsonElement entry, params ReadOnlySpan<string> path)
    {
        foreach (var name in path)
        {
            if (entry.ValueKind != JsonValueKind.Object || !entry.TryGetProperty(name, out entry)) return "";
        }
        return entry.ToString();
    }

    public static List<JsonElement> Items(this JsonElement entry, string name) =>
        entry.TryGetProperty(name, out var items) ? [.. items.EnumerateArray()] : [];
}
