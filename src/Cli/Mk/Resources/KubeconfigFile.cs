using System.Text.Json.Nodes;
using MiniKube.Cli.Mk.Resources.Kubeconfigs;
using MiniKube.Machinery.Api.KubeConfigs;

namespace MiniKube.Cli.Mk.Resources;

/// <summary>One kubeconfig file as a document. <see cref="KubeconfigSet"/> merges several.</summary>
public static class KubeconfigFile
{
    public static JsonObject Read(string file) => KubeconfigWriter.FileForm(KubeConfigDocument.Load(file));
}
