using System.Text.Json.Nodes;
using MiniKube.Twins.Tests.Controllers.Stories;
using static MiniKube.Twins.Tests.Controllers.Stories.Manifests;

namespace MiniKube.Twins.Tests.Controllers.Playing;

internal sealed partial class Player
{
    private const string OwnTaint = "maintenance";

    private async Task<bool> TryNodeActAsync(Act act, int dice)
    {
        NodeView[] nodes = [.. _observer.View().Nodes.Where(node => Suits(act, node))];
        if (nodes.Length == 0) return false;
        var chosen = nodes[dice % nodes.Length];
        _actions.Add($"{act} [{_names.Normalize(chosen.Name)} {chosen.State}]");
        foreach (var request in RequestsFor(act, chosen)) await SendAsync(request, null);
        await PauseAsync();
        return true;
    }

    private static bool Suits(Act act, NodeView node) => act switch
    {
        Act.SilenceNode => !node.IsSilent,
        Act.ReportNotReady => !node.IsSilent && node.Readiness == "True",
        Act.RecoverNode => node.IsSilent || node.Readiness != "True",
        Act.TaintNoSchedule or Act.TaintNoExecute => !node.Taints.Any(IsOwn),
        Act.Untaint => node.Taints.Any(IsOwn),
        Act.Cordon or Act.RelabelNode or Act.DeleteNode => true,
        _ => false,
    };

    private static bool IsOwn(JsonNode taint) => (string?)taint["key"] == OwnTaint;

    private Request[] RequestsFor(Act act, NodeView node)
    {
        var path = $"nodes/{node.Name}";
        return act switch
        {
            Act.SilenceNode => [Silence("true")],
            Act.ReportNotReady => [Report("False", "KubeletNotReady")],
            Act.RecoverNode => [Report("True", "KubeletReady"), Silence(null)],
            Act.TaintNoSchedule => [Taints([.. node.Taints, new { key = OwnTaint, effect = "NoSchedule" }])],
            Act.TaintNoExecute => [Taints([.. node.Taints, new { key = OwnTaint, effect = "NoExecute" }])],
            Act.Untaint => [Taints([.. node.Taints.Where(taint => !IsOwn(taint))])],
            Act.Cordon => [Request.Patch(path, new { spec = new { unschedulable = !node.IsCordoned } })],
            Act.RelabelNode => [Request.Patch(path, new { metadata = new { labels = Map("story", node.IsSelected ? null : _ns) } })],
            _ => [Request.Delete(path)],
        };

        Request Silence(string? value) => Request.Patch(path, new { metadata = new { annotations = Map("silent", value) } });

        Request Taints(object[] taints) => Request.Patch(path, new { spec = new { taints } });

        Request Report(string status, string reason)
        {
            var now = StoryClusters.Stamp(_cluster.Now);
            var ready = new { type = "Ready", status, reason, message = "", lastHeartbeatTime = now, lastTransitionTime = now };
            return Request.Patch($"{path}/status", new { status = new { conditions = new[] { ready } } });
        }
    }
}
