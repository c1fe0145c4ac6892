using System.Text;
using MiniKube.Machinery.Api.Types.Core;

namespace MiniKube.Cli.Mk.Describing;

/// <summary>ConfigMaps, Secrets and ServiceAccounts.</summary>
internal static class ConfigurationDescription
{
    public static TabbedText ConfigMap(ConfigMap map) => Pieces.Head(map).LabelsAndAnnotations(map)
        .Add(0, "\nData\n====").Lines(0, map.Data.Sorted().Select(entry => $"{entry.Key}:\n----\n{entry.Value}\n"))
        .Add(0, "\nBinaryData\n====").Lines(0, map.BinaryData.Sorted().Select(entry => $"{entry.Key}: {entry.Value.Length} bytes"))
        .Add(0, "");

    /// <summary>As in kubectl, the only value that is shown is the token of a service account.</summary>
    public static TabbedText Secret(Secret secret) => Pieces.Head(secret).LabelsAndAnnotations(secret)
        .Add(0, $"\nType:\t{secret.Type}\n\nData\n====")
        .Lines(0, secret.Data.Sorted().Select(entry => entry.Key == "token" && secret.Type == "kubernetes.io/service-account-token"
            ? $"token:\t{Encoding.UTF8.GetString(entry.Value)}"
            : $"{entry.Key}:\t{entry.Value.Length} bytes"));

    public static TabbedText ServiceAccount(ServiceAccount account) => Pieces.Head(account).LabelsAndAnnotations(account)
        .Column(0, "Image pull secrets", account.ImagePullSecrets?.Select(s => s.Name ?? ""));
}
