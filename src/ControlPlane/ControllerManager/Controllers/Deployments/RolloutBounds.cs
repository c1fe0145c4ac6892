using MiniKube.Machinery.Api.Types.Apps;

namespace MiniKube.ControlPlane.ControllerManager.Controllers.Deployments;

/// <summary>How many pods more and less than desired a rollout may have.</summary>
public readonly record struct RolloutBounds(int Replicas, int MaxSurge, int MaxUnavailable)
{
    public static RolloutBounds Of(Deployment deployment)
    {
        var replicas = deployment.Spec?.Replicas ?? 1;
        if (!IsRolling(deployment)) return new RolloutBounds(replicas, 0, 0);
        var rolling = deployment.Spec?.Strategy?.RollingUpdate;
        var surge = (rolling?.MaxSurge ?? "25%").Resolve(replicas, roundUp: true) ?? 0;
        var unavailable = (rolling?.MaxUnavailable ?? "25%").Resolve(replicas, roundUp: false) ?? 0;
        // If both were rounded to 0, the rollout could never make progress.
        if (surge == 0 && unavailable == 0) unavailable = 1;
        return new RolloutBounds(replicas, surge, Math.Min(unavailable, replicas));
    }

    public int MinAvailable => Replicas - MaxUnavailable;

    public int MaxTotal => int.CreateSaturating((long)Replicas + MaxSurge);

    public static bool IsRolling(Deployment deployment) => deployment.Spec?.Strategy?.Type != "Recreate";
}
