using System.Text;
using System.Text.Json.Nodes;
using MiniKube.Cli.Mk.Printing;
using MiniKube.Machinery.Api.KubeConfigs;

namespace MiniKube.Cli.Mk.Resources.Kubeconfigs;

/// <summary>Changes kubeconfig files, and writes them in the form in which kubectl writes them.</summary>
public static class KubeconfigWriter
{
    private static readonly FileStreamOptions Writing = new()
    {
        Mode = FileMode.OpenOrCreate,
        Access = FileAccess.Write,
        BufferSize = 0,
        UnixCreateMode = UnixFileMode.UserRead | UnixFileMode.UserWrite,
    };

    /// <summary>Reads the files, and writes those that <paramref name="change"/> has changed. It holds the lock files of kubectl meanwhile.
    /// </summary>
    /// <returns>What <paramref name="change"/> returns.</returns>
    /// <exception cref="CommandException">Another program is changing a file.</exception>
    public static T Change<T>(IReadOnlyList<string> paths, Func<KubeconfigSet, T> change)
    {
        List<string> locks = [];
        try
        {
            foreach (var path in paths.Select(Path.GetFullPath).Distinct().Order(StringComparer.Ordinal))
            {
                if (TryLock(path + ".lock")) locks.Add(path + ".lock");
            }

            var set = new KubeconfigSet(paths);
            var before = set.Files.Select(f => f.Root.DeepClone()).ToList();
            var result = change(set);
            foreach (var (file, earlier) in set.Files.Zip(before))
            {
                if (!JsonNode.DeepEquals(file.Root, earlier)) Write(file);
            }

            return result;
        }
        finally
        {
            locks.ForEach(File.Delete);
        }
    }

    /// <summary>The document with its sections as sorted lists, without empty members, and with those that kubectl always writes.</summary>
    public static JsonObject FileForm(KubeConfigDocument document)
    {
        var form = document.Root.DeepClone().AsObject();
        (form["apiVersion"], form["kind"], form[KubeConfigDocument.Current]) = ("v1", "Config", document.CurrentContext ?? "");
        form["preferences"] ??= new JsonObject();
        foreach (var section in KubeConfigDocument.Sections)
        {
            var entries = document.Section(section).OrderBy(e => e.Key, StringComparer.Ordinal)
                .Select(e => new JsonObject { ["name"] = e.Key, [section[..^1]] = EntryForm(section, e.Value!.DeepClone().AsObject()) });
            form[section] = document.Section(section).Count == 0 ? null : new JsonArray([.. entries]);
        }

        return PrettyJson.Sorted(form)!.AsObject();
    }

    private static JsonObject EntryForm(string section, JsonObject entry)
    {
        foreach (var (key, _) in entry.Where(m => m.Value?.ToJsonString() is null or "\"\"" or "false" or "[]").ToList()) entry.Remove(key);
        if (section == KubeConfigDocument.Clusters) entry.TryAdd("server", "");
        if (section == KubeConfigDocument.Contexts) (entry["cluster"], entry["user"]) = ($"{entry["cluster"]}", $"{entry["user"]}");
        (entry["auth-provider"] as JsonObject)?.TryAdd("config", null);
        if (entry["exec"] is not JsonObject exec) return entry;
        exec.TryAdd("args", null);
        exec.TryAdd("env", null);
        exec.TryAdd("provideClusterInfo", false);
        if (ExecPlugin.DefaultMode(exec["apiVersion"]?.ToString()) is { } mode) exec["interactiveMode"] ??= mode;
        return entry;
    }

    /// <returns>False if the folder is missing or cannot be written to. The file itself may still be writable, or may not change.</returns>
    private static bool TryLock(string file)
    {
        try
        {
            File.OpenHandle(file, FileMode.CreateNew, FileAccess.Write).Dispose();
            return true;
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return File.Exists(file) ? throw new CommandException($"open {file}: file exists") : false;
        }
    }

    /// <summary>Writes in place, which keeps links, the owner and the mode. The file first grows by empty lines, so that a full disk leaves
    /// it intact.</summary>
    private static void Write(KubeConfigDocument document)
    {
        var text = Encoding.UTF8.GetBytes(PrettyJson.Yaml(FileForm(document)));
        Directory.CreateDirectory(Path.GetDirectoryName(Path.GetFullPath(document.File))!);
        using var file = new FileStream(document.File, Writing);
        file.Seek(0, SeekOrigin.End);
        file.Write(Encoding.UTF8.GetBytes(new string('\n', (int)Math.Max(0, text.Length - file.Length))));
        file.Position = 0;
        file.Write(text);
        file.SetLength(text.Length);
    }
}
