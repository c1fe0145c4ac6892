using MiniKube.Machinery.Api.Records;
using MiniKube.Machinery.Api.Types.Core;

namespace MiniKube.Cli.Mk.Describing;

/// <summary>The volumes of a pod or of a pod template.</summary>
internal static class VolumeText
{
    public static void Volumes(this TabbedText text, IReadOnlyList<Volume>? volumes, bool template)
    {
        var level = template ? 1 : 0;
        if (volumes is not { Count: > 0 })
        {
            text.Add(level, "Volumes:\t<none>");
            return;
        }

        text.Add(level, "Volumes:");
        foreach (var volume in volumes)
        {
            text.Add(1, (template ? " " : "") + volume.Name + ":");
            Source(text, volume);
        }
    }

    private static void Source(TabbedText text, Volume volume)
    {
        switch (volume)
        {
            case { DownwardAPI: { } downward }:
                text.Add(2, "Type:\tDownwardAPI (a volume populated by information about the pod)").Add(2, "Items:");
                foreach (var item in downward.Items ?? [])
                    text.Add(3, $"{item.FieldRef?.FieldPath ?? item.ResourceFieldRef?.Resource} -> {item.Path}");
                break;
            case { Ephemeral: { } ephemeral }:
                text.Add(2, "Type:\tEphemeralVolume (an inline specification for a volume that gets created and deleted with the pod)");
                if (ephemeral.VolumeClaimTemplate is { } template) text.ClaimTemplate(template);
                break;
            case { Projected: { } projected }:
                Projected(text, projected);
                break;
            default:
                text.Source(ApiJson.ToDocument(volume), isPersistent: false);
                break;
        }
    }

    private static void Projected(TabbedText text, ProjectedVolumeSource volume)
    {
        text.Add(2, "Type:\tProjected (a volume that contains injected data from multiple sources)");
        foreach (var source in volume.Sources ?? [])
        {
            switch (source)
            {
                case { Secret: { } secret }:
                    text.Add(2, $"SecretName:\t{secret.Name}").Add(2, $"Optional:\t{Pieces.Truth(secret.Optional)}");
                    break;
                case { DownwardAPI: not null }:
                    text.Add(2, "DownwardAPI:\ttrue");
                    break;
                case { ConfigMap: { } map }:
                    text.Add(2, $"ConfigMapName:\t{map.Name}").Add(2, $"Optional:\t{Pieces.Truth(map.Optional)}");
                    break;
                case { ServiceAccountToken: { } token }:
                    text.Add(2, $"TokenExpirationSeconds:\t{token.ExpirationSeconds}");
                    break;
            }
        }
    }
}
