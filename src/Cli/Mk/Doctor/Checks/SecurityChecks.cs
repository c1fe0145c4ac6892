using System.Text.RegularExpressions;
using MiniKube.Machinery.Api.Meta;

namespace MiniKube.Cli.Mk.Doctor.Checks;

/// <summary>Who could take over the cluster, and which secrets are readable.</summary>
internal static partial class SecurityChecks
{
    public static IEnumerable<Finding> DefaultAccountsAreHarmless(Facts facts) =>
        from binding in facts.Api!.ClusterRoleBindings
        where binding.RoleRef?.Name == "cluster-admin"
        from subject in binding.Subjects ?? []
        where subject is { Kind: "ServiceAccount", Name: "default" }
            || subject is { Kind: "Group", Name: "system:serviceaccounts" or "system:authenticated" or "system:unauthenticated" }
            || (subject.Kind == "Group" && subject.Name.StartsWith("system:serviceaccounts:", StringComparison.Ordinal))
        let who = subject.Kind == "Group" ? "the group " + subject.Name : "the default service account of " + subject.Namespace
        select new Finding($"ClusterRoleBinding {binding.Name} makes {who} an administrator",
            "Pods that specify no service account get its token. Whoever breaks into one of them controls the cluster.",
            $"kubectl delete clusterrolebinding -- {Quote(binding.Name)}");

    public static IEnumerable<Finding> ConfigMapsHaveNoPasswords(Facts facts) =>
        from map in facts.Api!.ConfigMaps
        let keys = (map.Data ?? new Dictionary<string, string>())
            .Where(d => (SecretName().IsMatch(d.Key) && d.Value.Trim().Length > 0) || Assignment().IsMatch(d.Value))
            .Select(d => d.Key)
            .ToList()
        where keys.Count > 0
        select new Finding(
            $"ConfigMap {map.Metadata?.Namespace}/{map.Name} seems to contain a password: {string.Join(", ", keys)}",
            "Everyone who may view the namespace can read it, and it appears in logs and backups of manifests.",
            $"kubectl create secret generic {map.Name} -n {map.Metadata?.Namespace} --from-literal={keys[0]}=…, and refer to it instead");

    public static IEnumerable<Finding> SecretsAreEncrypted(Facts facts)
    {
        if (facts.Api!.UndecryptableObjects is > 0 and var lost)
        {
            var finding = new Finding($"Stored objects cannot be decrypted: {lost}",
                "Their key is missing or they are damaged. Every list that could include one of them fails.",
                "add the key that they were written with to pki/encryption.yaml in the state folder; "
                    + $"`mk logs {facts.Kind.ApiServerLog}` names them");
            yield return finding with { Role = Role.Harm };
        }

        if (facts.Api!.UnencryptedSecrets == 0) yield break;
        yield return new Finding($"Secrets are stored without encryption: {facts.Api.UnencryptedSecrets}",
            "Whoever gets the disk or a backup can read them. A Secret is encrypted when it is written with a key in pki/encryption.yaml.",
            "kubectl get secrets --all-namespaces -o json | kubectl replace -f -");
    }

    /// <summary>The name of a binding can contain shell commands, or look like an option such as <c>--all</c>.</summary>
    private static string Quote(string name) => $"'{name.Replace("'", @"'\''", StringComparison.Ordinal)}'";

    /// <summary>The name of a value that is a secret itself.</summary>
    [GeneratedRegex(@"(^|[._-])(password|passwd|secret[._-]?key|api[._-]?key|private[._-]?key|access[._-]?token)$", RegexOptions.IgnoreCase)]
    private static partial Regex SecretName();

    /// <summary>A line of a configuration file that sets a password. References to variables and files are harmless. It must
    /// not match across lines: that would take the next key for a value, and minutes for a large text of empty lines.</summary>
    [GeneratedRegex(@"^[ \t]*[\w.-]*(password|passwd)[""']?[ \t]*[:=][ \t]*[""']?[^\s""'$<{/][^\s]{3,}", RegexOptions.IgnoreCase | RegexOptions.Multiline)]
    private static partial Regex Assignment();
}
