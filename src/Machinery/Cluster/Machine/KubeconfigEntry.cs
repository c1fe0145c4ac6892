using System.Text.Json.Nodes;

namespace MiniKube.Machinery.Cluster.Machine;

/// <summary>Adds the cluster, user and context of a local cluster to a kubeconfig, and removes them. All three have one name. The context
/// has an extension with the state folder, by which it is found again, and with the context that was current before. Pure.</summary>
/// <param name="state">The state folder of the cluster.</param>
internal sealed class KubeconfigEntry(JsonObject config, string state, string preferredName = "mk")
{
    private const string Extension = "mk.dev/cluster", Current = "current-context";

    private static readonly string[] Lists = ["clusters", "users", "contexts"];

    public bool IsEmpty => Lists.All(list => Items(list).Count == 0);

    private JsonObject? Context => Items("contexts").Find(context => (string?)Note(context)?["state"] == state);

    /// <summary>A new context becomes the current one. One that exists only gets the new credentials.</summary>
    /// <param name="admin">The administrator's kubeconfig.</param>
    /// <returns>The name of the context, and whether it is the current one.</returns>
    public (string Name, bool IsCurrent) Add(JsonObject admin)
    {
        var name = (string?)Context?["name"] ?? AddContext();
        foreach (var (list, member) in ((string, string)[])[("clusters", "cluster"), ("users", "user")])
        {
            RemoveItem(list, name);
            AddItem(list, new JsonObject { ["name"] = name, [member] = admin[list]![0]![member]!.DeepClone() });
        }

        return (name, (string?)config[Current] == name);
    }

    /// <summary>Returns false if the cluster is not in the kubeconfig.</summary>
    public bool Remove()
    {
        if (Context is not { } context) return false;
        var name = (string)context["name"]!;
        foreach (var list in Lists) RemoveItem(list, name);
        var previous = (string?)Note(context)?["previous-context"];
        if ((string?)config[Current] == name) config[Current] = Items("contexts").Exists(c => (string?)c["name"] == previous)
            ? previous : "";
        return true;
    }

    private string AddContext()
    {
        var taken = Lists.SelectMany(Items).Select(item => (string?)item["name"]).ToHashSet();
        var name = Enumerable.Range(1, taken.Count + 1).Select(n => n == 1 ? preferredName : $"{preferredName}-{n}")
            .First(n => !taken.Contains(n));
        var note = new JsonObject { ["state"] = state, ["previous-context"] = (string?)config[Current] ?? "" };
        var extensions = new JsonArray(new JsonObject { ["name"] = Extension, ["extension"] = note });
        AddItem("contexts", new JsonObject
        {
            ["name"] = name,
            ["context"] = new JsonObject { ["cluster"] = name, ["user"] = name, ["extensions"] = extensions },
        });
        config[Current] = name;
        return name;
    }

    private static JsonNode? Note(JsonObject context) =>
        (context["context"]?["extensions"] as JsonArray)?.FirstOrDefault(e => (string?)e?["name"] == Extension)?["extension"];

    private List<JsonObject> Items(string list) => [.. config[list]?.AsArray().OfType<JsonObject>() ?? []];

    private void AddItem(string list, JsonNode item) => (config[list] ??= new JsonArray()).AsArray().Add(item);

    private void RemoveItem(string list, string name) => config[list]?.AsArray().RemoveAll(item => (string?)item?["name"] == name);
}
