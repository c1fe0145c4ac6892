using MiniKube.Machinery.Api.Types.Core;

namespace MiniKube.Machinery.Api.Rules;

/// <summary>What the status of a node says.</summary>
public static class NodeState
{
    extension(Node node)
    {
        public bool IsReady => node.Status?.Conditions?.Any(c => c is { Type: "Ready", Status: "True" }) == true;
    }
}
