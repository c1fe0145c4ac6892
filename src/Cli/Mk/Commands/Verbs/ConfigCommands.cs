using System.CommandLine;
using MiniKube.Cli.Mk.Commands.Verbs.Config;
using MiniKube.Machinery.Api.KubeConfigs;

namespace MiniKube.Cli.Mk.Commands.Verbs;

/// <summary><c>mk config</c>: shows and changes kubeconfig files.</summary>
public static class ConfigCommands
{
    public static Command Build() => new("config", "Inspect and modify kubeconfig files")
    {
        ConfigViews.View(),
        ConfigViews.CurrentContext(),
        ConfigViews.Contexts(),
        ConfigViews.Names(KubeConfigDocument.Clusters),
        ConfigViews.Names(KubeConfigDocument.Users),
        ContextChanges.Use(),
        ContextChanges.Set(),
        ContextChanges.Rename(),
        EntryChanges.SetCluster(),
        CredentialChanges.Build(),
        EntryChanges.Delete(KubeConfigDocument.Contexts),
        EntryChanges.Delete(KubeConfigDocument.Clusters),
        EntryChanges.Delete(KubeConfigDocument.Users),
        PropertyChanges.Set(),
        PropertyChanges.Unset(),
    };
}
