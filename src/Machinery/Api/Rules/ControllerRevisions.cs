using System.Text.Json;
using MiniKube.Machinery.Api.Records;
using MiniKube.Machinery.Api.Types.Apps;
using MiniKube.Machinery.Api.Types.Core;

namespace MiniKube.Machinery.Api.Rules;

/// <summary>The revisions of DaemonSets and StatefulSets. Their data is a patch that replaces the owner's template.</summary>
public static class ControllerRevisions
{
    /// <summary>The template in a revision, or null if it is missing or invalid.</summary>
    public static PodTemplateSpec? Template(this ControllerRevision revision)
    {
        if (revision.Data is not { ValueKind: JsonValueKind.Object } data || !data.TryGetProperty("spec", out var spec)
            || spec.ValueKind != JsonValueKind.Object
            || !spec.TryGetProperty("template", out var template) || template.ValueKind != JsonValueKind.Object)
            return null;
        try
        {
            var read = ApiJson.FromElement<PodTemplateSpec>(template);
            // The patch directive is not part of the template.
            read.UnknownFields?.Remove("$patch");
            return read;
        }
        catch (JsonException)
        {
            return null; // the API server accepts any object as data
        }
    }
}
